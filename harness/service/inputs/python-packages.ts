/** Finds the folders from which a Python service imports its packages. They often lie outside the project. */

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { remembered } from "../../core/remembered.ts";
import { fileText } from "../machine/files.ts";
import { TOOL_LIMIT } from "../machine/program.ts";
import { isWithin, withoutLinks } from "../sandbox/paths.ts";
import type { Programs } from "./command-programs.ts";
import type { Project } from "./named-paths.ts";

const PYTHON = /^(python|pypy)[\d.]*t?$/;
/** With `-I -S`, Python runs no code of the project or of a package. */
const ASK_FOLDERS = [
  "-I",
  "-S",
  "-c",
  "import site; print(*site.getsitepackages(), site.getusersitepackages(), sep='\\n')",
];
/** The arguments with which each manager prints the path of its environment. */
const MANAGERS = { poetry: ["env", "info", "--path"], pipenv: ["--venv"] };
const OTHER_MANAGER = /\b(hatch|pdm|conda|mamba|micromamba) run\b/;

/** The answers that programs have given in this process. Poetry takes a second for one. */
const answers = new Map<string, readonly string[]>();

/** Throws if a tool chooses the environment in a way that is unknown here. */
export function pythonPackagesOf(
  { scripts, paths }: Programs,
  project: Project,
  hasOwnEnvironment: boolean,
): readonly string[] {
  const [other] = OTHER_MANAGER.exec(scripts) ?? [];
  if (other && !hasOwnEnvironment) throw new Error(`Idemproof cannot tell which packages \`${other}\` uses`);
  const managed = Object.entries(MANAGERS).flatMap(([name, args]) =>
    scripts.includes(`${name} run `) ? linesOf(name, args, project.directory) : [],
  );
  // A shim of pyenv or asdf is a shell script, which chooses the same installation as the `python` beside it.
  const mayBeOfPython = (path: string): boolean =>
    !hasOwnEnvironment && /\/shims\/(?!(node|np[mx]|pnpm|yarn)$)[^/]+$/.test(path);
  const shims = paths.filter(mayBeOfPython).map((path) => join(dirname(path), "python"));
  const pythons = [...paths.filter((path) => PYTHON.test(basename(path))), ...shims.filter(existsSync)];
  // An activated environment puts its own `python` first.
  const isActivated = managed.length > 0 || (hasOwnEnvironment && /\/activate\b|\buv run\b/.test(scripts));
  const ofPythons = pythons.flatMap((python) => {
    const environment = dirname(dirname(python));
    const settings = fileText(join(environment, "pyvenv.cfg"));
    const usesSystem = settings === "" ? !isActivated : /^include-system-site-packages *= *true/m.test(settings);
    // A program of the project may run only in the sandbox.
    const mayAsk = usesSystem && !isWithin(withoutLinks(python), project.copied);
    return [...(settings ? [environment] : []), ...(mayAsk ? linesOf(python, ASK_FOLDERS, project.directory) : [])];
  });
  return [...managed, ...ofPythons, process.env["UV_PROJECT_ENVIRONMENT"] ?? ""].filter(existsSync).map(withoutLinks);
}

function linesOf(program: string, args: readonly string[], cwd: string): readonly string[] {
  const { HOME, PATH, PYTHONUSERBASE } = process.env;
  return remembered(answers, JSON.stringify([program, cwd, HOME, PATH, PYTHONUSERBASE]), () => {
    const { stdout } = spawnSync(program, args, { cwd, encoding: "utf8", ...TOOL_LIMIT });
    return (stdout ?? "").split("\n").filter((line) => line.startsWith("/"));
  });
}
