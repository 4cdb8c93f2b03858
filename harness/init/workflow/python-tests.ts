/**
 * Finds the journeys whose tests run with Python, and the packages that those tests need. The service itself may be
 * written in another language.
 */
import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";

export interface PythonTest {
  /** The virtual environment that the test's command names. Undefined if it uses the Python on `PATH`. */
  readonly venv: string | undefined;
  /** The requirements files for tests and those beside the test, relative to the repository root. */
  readonly lists: readonly string[];
  /** The test runners and HTTP clients that the test uses. A project's requirements often omit them. */
  readonly packages: readonly string[];
}

const RUNS_PYTHON = /(?<![\w./-])(?:([\w.][\w./-]*)\/bin\/)?(?:pytest|python[\d.]*)(?= |$)|\.py\b/;
const LISTS = ["test", "dev"].flatMap((use) => [
  `requirements-${use}.txt`,
  `requirements_${use}.txt`,
  `${use}-requirements.txt`,
  `requirements/${use}.txt`,
]);
/**
 * Only these well-known imports are installed. Any other module name may belong to an untrusted package in the
 * registry.
 */
const KNOWN_IMPORT = /(?<=^\s*(?:from |import (?:[\w.]+, *)*))(requests|httpx|aiohttp|urllib3|pytest)\b/gm;

/** Skips tests that run with uv, Poetry, or Pipenv, because these tools install the packages themselves. */
export function pythonTestsOf(project: CiProject): readonly PythonTest[] {
  return Object.values(mapIn(project.target, ["journeys"])).flatMap((journey) => {
    const command = String(valueIn(journey, ["command"]) ?? valueIn(journey, ["suite"]) ?? "");
    const match = RUNS_PYTHON.exec(command);
    if (match === null || /\b(uv|poetry|pipenv) run\b/.test(command)) return [];
    const words = command.match(/[\w./-]+/g) ?? [];
    const scripts = words.filter((word) => word.endsWith(".py"));
    const folders = [...words, ...scripts.map(dirname)].filter((folder) => folder !== ".");
    const lists = [project.find(...LISTS), ...folders.map((folder) => project.find(join(folder, "requirements.txt")))];
    const code = scripts.map((path) => orElse(() => readFileSync(resolve(project.serviceFolder, path), "utf8"), ""));
    const packages = [...(command.match(/\bpytest\b/) ?? []), ...(code.join("\n").match(KNOWN_IMPORT) ?? [])];
    return { venv: match[1], lists: lists.flatMap((list) => list ?? []), packages: [...new Set(packages)] };
  });
}
