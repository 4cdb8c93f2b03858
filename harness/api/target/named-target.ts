/** Finds the target that a user names: by the path of its file, or by a name that `idemproof list targets` prints. */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { Failure } from "../../core/fail.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { ownCommand } from "../own-command.ts";
import { isThere, shippedTargets } from "./targets.ts";

const OWN_FILES = ["target.yaml", "target.yml"];

/** The target of a command that names none: the target file in the current folder. Throws if there is no such file. */
export function ownTarget(): string {
  const file = OWN_FILES.find((name) => existsSync(name));
  if (file !== undefined) return file;
  throw new Failure(
    "usage",
    [
      "found no target.yaml in this folder, and no target on the command line.",
      `  To write one for your service: ${ownCommand("init")}`,
      `  To test our example service:   ${ownCommand()} reference`,
    ].join("\n"),
  );
}

/**
 * An existing path takes precedence over a name. Text that cannot be a name is treated as a path, whose reader reports
 * any error.
 */
export async function pathOfTarget(given: string): Promise<string> {
  if (/[^\w-]/.test(given) || (await isThere(given))) return given;
  const shipped = await shippedTargets();
  const named = shipped.find(({ id }) => id === given);
  if (named !== undefined) return named.path;
  const own = (await readdir(".").catch((): string[] => [])).filter((name) => /\.ya?ml$/.test(name));
  const ids = [...own, ...shipped.map(({ id }) => id)];
  throw new Failure(
    "usage",
    `${given}: found no such file, expected a target file, a folder with a target.yaml, or a name that \`idemproof list targets\` prints${suggestion(given, ids)}`,
  );
}
