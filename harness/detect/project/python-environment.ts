/** How the packages of a Python project are installed, and where its programs are. */
import type { ProjectFiles } from "./project-files.ts";
import { chained, isInstalled } from "./stack.ts";

export interface PythonEnvironment {
  readonly install?: string | undefined;
  /** What stands before the name of a program. */
  readonly bin: string;
}

/** `pip install .` refuses a folder with several packages, unless the project says how it is built. */
const LISTED = `python3 -c 'import tomllib; print(*tomllib.load(open("pyproject.toml", "rb"))["project"]["dependencies"], sep="\\n")'`;

/** The command with the program of this environment. A shell, or a program with another path, stays as it is. */
export function inEnvironment(bin: string, command: string): string {
  const bare = command.replace(/^((uv|poetry|pipenv) run |\S*venv\/bin\/)/, "");
  return /^(\S*\/|(ba)?sh )/.test(bare) ? bare : `${bin}${bare}`;
}

/** The names of the packages in the project's own environment. */
export function installedPackages(files: ProjectFiles): string {
  const versions = [".venv", "venv", "env"].flatMap((one) => files.foldersIn(`${one}/lib`));
  const folders = versions.flatMap((one) => files.foldersIn(`${one}/site-packages`));
  return folders.map((one) => one.replace(/.*\//, "")).join("\n");
}

/** An environment that exists is used as it is. `extra`: a package that the commands need and the project does not list. */
export function environmentOf(files: ProjectFiles, requirements: string | undefined, extra: string): PythonEnvironment {
  const shared = ["..", ...files.above].flatMap((one) => [`${one}/.venv`, `${one}/venv`]);
  const folder = [".venv", "venv", "env", ...shared].find((one) => files.has(`${one}/bin/python`));
  if (folder === undefined && process.env["VIRTUAL_ENV"]) return { bin: "" };
  if (folder === undefined && files.has("poetry.lock") && isInstalled("poetry"))
    return { install: "poetry install --no-root", bin: "poetry run " };
  if (folder === undefined && files.has("Pipfile") && !requirements)
    return { install: "pipenv install", bin: "pipenv run " };
  const venv = folder ?? ".venv";
  const bin = `${venv}/bin/`;
  const pip = `${bin}pip install --quiet${extra && ` ${extra}`}`;
  const project = files.text("pyproject.toml");
  const isListed = /^\[project\]/m.test(project) && !/^dynamic.*dependencies/m.test(project);
  const fill = requirements
    ? `${pip} -r ${requirements}`
    : isListed
      ? `${LISTED} | ${pip} -r /dev/stdin`
      : `${pip} -e .`;
  if (!requirements && project === "" && !files.has("setup.py")) return { bin: folder ? bin : "" };
  const steps =
    files.has("uv.lock") && !requirements && isInstalled("uv") ? "uv sync" : chained(`python3 -m venv ${venv}`, fill);
  return {
    install: folder ? `test -d ${venv} || (${steps})` : steps?.replace(/^python3/, `test -d ${venv} || $&`),
    bin,
  };
}
