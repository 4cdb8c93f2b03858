/** Recognises files that belong to another project in the same repository, such as a front end. */
import { posix } from "node:path";
import type { Evidence } from "../reach/evidence.ts";

const MANIFESTS = ["package.json", "pyproject.toml", "setup.py", "requirements.txt", "Pipfile", "Dockerfile"];

/** Whether the file is in a package that the service never loads, and that no start command mentions. */
export function isOfOtherProject(file: string, startText: string, evidence: Evidence): boolean {
  const { runs, coverage, startScripts, code } = evidence;
  const folder = packageFolderOf(file, evidence);
  if (folder === undefined || coverage?.silentProcesses.length !== 0 || runs.outputOf(file)) return false;
  const isNamed = startText.split(/[^\w.-]+/).includes(posix.basename(folder));
  const isUsed = [...runs.loadedFiles, ...startScripts].some((one) => one.startsWith(`${folder}/`));
  const words = [
    `${posix.basename(folder)}/`,
    ...packageNamesOf(folder, evidence).flatMap((name) => [`"${name}`, `'${name}`]),
  ];
  const mayBeUsed = [...runs.loadedFiles].some((one) => words.some((word) => code.textOf(one).includes(word)));
  return !isNamed && !isUsed && !mayBeUsed && !isInstalledCopy(file, evidence);
}

/**
 * Whether the service may run an installed copy of this file, as after `pip install .`. That is assumed if the service
 * loads an installed package with the same name as the package that contains the file.
 */
export function isInstalledCopy(file: string, evidence: Evidence): boolean {
  const names = file.endsWith(".py")
    ? pythonPackagesOf(file, evidence)
    : packageNamesOf(packageFolderOf(file, evidence) ?? ".", evidence);
  return names.some((name) => evidence.coverage?.packages.has(name));
}

function pythonPackagesOf(file: string, { code }: Evidence): readonly string[] {
  const top = foldersOf(file).findLast((one) => code.files.includes(`${one}/__init__.py`));
  return top === undefined ? file.replace(/\.py$/, "").split("/") : [posix.basename(top)];
}

function packageNamesOf(folder: string, { code }: Evidence): readonly string[] {
  return /"name"\s*:\s*"([^"]+)"/.exec(code.textOf(posix.join(folder, "package.json")))?.slice(1) ?? [];
}

function packageFolderOf(file: string, { code }: Evidence): string | undefined {
  return foldersOf(file).find((folder) => MANIFESTS.some((name) => code.changes.files.includes(`${folder}/${name}`)));
}

/** Lists the folders that contain a path, innermost first, without the repository's root. */
function foldersOf(path: string): readonly string[] {
  const folder = posix.dirname(path);
  return folder === "." ? [] : [folder, ...foldersOf(folder)];
}
