/** Finds how to install a Python project's packages, and where their executables are. */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { chained, isInstalled } from "./stack.ts";

export interface PythonEnvironment {
  readonly install?: string | undefined;
  /** The prefix for a program name, such as `.venv/bin/`. */
  readonly bin: string;
}

const OWN = [".venv", "venv", "env"];
/** The packages that every new virtual environment has. */
const OF_PIP = /^(pip|setuptools|wheel|pkg_resources|_distutils_hack)$/;
/**
 * Prints the dependencies from pyproject.toml. `pip install .` would refuse a folder with several packages and no build
 * configuration.
 */
const LISTED = `python3 -c 'import tomllib; print(*tomllib.load(open("pyproject.toml", "rb"))["project"]["dependencies"], sep="\\n")'`;

/**
 * Prefixes the command with `bin`, so that it runs in the virtual environment. Shells and programs with another path
 * get no prefix.
 */
export function inEnvironment(bin: string, command: string): string {
  const bare = command.replace(/^((uv|poetry|pipenv) run |\S*venv\/bin\/)/, "");
  return /^(\S*\/|(ba)?sh )/.test(bare) ? bare : `${bin}${bare}`;
}

/** The names of the packages in the project's virtual environment, one per line. */
export function installedPackages(files: ProjectFiles): string {
  return OWN.flatMap((one) => packagesIn(files, one)).join("\n");
}

function packagesIn(files: ProjectFiles, folder: string): readonly string[] {
  const folders = files.foldersIn(`${folder}/lib`).flatMap((one) => files.foldersIn(`${one}/site-packages`));
  return folders.map((one) => one.replace(/.*\//, ""));
}

/**
 * The nearest virtual environment that is not left over from a failed install. Such a leftover lacks most of the
 * required packages.
 */
function filledEnvironment(files: ProjectFiles, requirements: string | undefined): string | undefined {
  const shared = ["..", ...files.above].flatMap((one) => [`${one}/.venv`, `${one}/venv`]);
  const plain = (name: string): string => name.toLowerCase().replaceAll(/[-.]/g, "_");
  const listed = (files.text(requirements ?? "").match(/^\w[\w.-]*(?=[ [=<>~;!]|$)/gm) ?? []).map(plain);
  return [...OWN, ...shared].find((folder) => {
    if (!files.has(`${folder}/bin/python`)) return false;
    const names = packagesIn(files, folder).map((one) => plain(one.replace(/-.*/, "")));
    const hasOthers = /^include-system-site-packages *= *true/m.test(files.text(`${folder}/pyvenv.cfg`));
    if (hasOthers || !files.has(`${folder}/lib`)) return true;
    const isEmpty = names.every((name) => OF_PIP.test(name));
    return !isEmpty && 2 * listed.filter((name) => names.includes(name)).length >= listed.length;
  });
}

/**
 * Reuses an existing virtual environment if it has the packages. `extra` is a package that the start commands need, but
 * that the project does not list.
 */
export function environmentOf(files: ProjectFiles, requirements: string | undefined, extra: string): PythonEnvironment {
  const folder = filledEnvironment(files, requirements);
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
  // Removes the environment after a failed install. Otherwise every later run would skip the install.
  if (folder) return { install: `test -d ${venv} || (${steps} || (rm -rf ${venv}; false))`, bin };
  const isMade = files.has(venv) ? `test -x ${bin}pip` : `test -d ${venv}`;
  return { install: steps?.replace(/^python3/, `${isMade} || $&`), bin };
}
