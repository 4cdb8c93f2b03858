/** Loads the third-party idempotency libraries in targets/third-party, with their version, language, and store. */
import { readdir } from "node:fs/promises";
import { shippedTargets } from "../../api/target/targets.ts";
import type { Target } from "../../model/target/target.ts";
import { readTarget } from "../../target-file/target-file.ts";

export interface Library {
  /** The name of the library's target folder and of its evidence page. */
  readonly id: string;
  /** The name and version of the first package under `versions` in the target file. */
  readonly title: string;
  readonly language: string;
  readonly store: "Redis" | "PostgreSQL";
  /** Whether the library deduplicates messages by an id in the body, and replays no responses. */
  readonly isReceiver: boolean;
  readonly target: Target;
}

/** Maps each dependency file to its language. The table lists the languages in this order. */
const LANGUAGES = { "package.json": "JavaScript", "requirements.txt": "Python", "go.mod": "Go", "pom.xml": "Java" };

export async function libraries(): Promise<readonly Library[]> {
  const shipped = (await shippedTargets()).filter(({ kind }) => kind === "third-party");
  const all = await Promise.all(shipped.map(({ id, path }) => libraryAt(id, path)));
  return Object.values(LANGUAGES).flatMap((language) => all.filter((one) => one.language === language));
}

async function libraryAt(id: string, path: string): Promise<Library> {
  const target = await readTarget(path);
  const { versions = {}, start, deliveries } = target.file;
  const files = await readdir(target.directory);
  const language = Object.entries(LANGUAGES).find(([file]) => files.includes(file))?.[1];
  const [named] = Object.entries(versions);
  if (language === undefined || named === undefined)
    throw new Error(`${id} needs \`versions\` in its target file, and one of ${Object.keys(LANGUAGES).join(", ")}`);
  return {
    id,
    title: named.join(" ").replace("github.com/", ""),
    language,
    store: start?.env?.["REDIS_URL"] === undefined ? "PostgreSQL" : "Redis",
    isReceiver: Object.keys(deliveries ?? {}).length > 0,
    target,
  };
}
