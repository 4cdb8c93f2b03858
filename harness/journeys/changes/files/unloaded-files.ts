/**
 * Decides whether a file that the service has not loaded may still affect it. Hooks report the files that replicas and
 * workers open. Earlier steps, such as the installation, have no hooks, so we know only the files that they name.
 */
import { posix } from "node:path";
import { onceFor } from "../../../core/once-for.ts";
import { packageNameOf } from "../import-graph.ts";
import type { Evidence } from "../reach/evidence.ts";
import { hasTestName, isReadByTool, looksLikeTest } from "../run-files.ts";
import { isCode, isOtherCode, isPython } from "../syntax/languages.ts";

/** Matches lock files, manifests, and the settings of runtimes and their tools. Native code reads many of them. */
const SETTINGS =
  /(^|\/)(package\.json|[\w.-]*[.-]lock(b|\.\w+)?|npm-shrinkwrap\.json|pnpm-workspace\.yaml|Pipfile|Procfile|Makefile|(requirements|constraints)[\w./-]*\.(txt|in)|([jt]sconfig[\w.-]*|nest-cli|turbo|nx|project)\.json|\.\w+rc(\.\w+)?|\.[\w-]+-versions?|[\w.-]*\.env|\.env\.[\w.]+|[\w.-]+\.(toml|ini|cfg|patch|node|wasm|so))$/;

/** Returns why the file may affect the service, or undefined if it cannot. Empty if its name is reason enough. */
export function unseenUseOf(file: string, evidence: Evidence): string | undefined {
  const { code, coverage, startScripts, runs } = evidence;
  if (startScripts.has(file) || isNamedByStart(file, evidence)) return "used before the start";
  if (coverage.readFiles.has(file)) return "the service reads it";
  if (isInstalledCopy(file, evidence)) return "the service runs an installed copy";
  if (isOfOtherProject(file, evidence)) return undefined;
  if (SETTINGS.test(file) || (isReadByTool(file) && !looksLikeTest(file))) return "";
  if (isMentioned(file, evidence)) return "the code names it";
  if (isOtherTest(file, evidence)) return undefined;
  if (code.changes.textOf(file) === undefined) return "deleted";
  const mayBeCompiled = isCode(file) && runs.outputs.some((one) => code.packageOf(one) === code.packageOf(file));
  return isBlind(evidence) || isOtherCode(file) || mayBeCompiled ? "" : undefined;
}

/** Whether a process of the service does not report what it loads and reads. */
export function isBlind({ coverage }: Evidence): boolean {
  return coverage.silentProcesses.length > 0;
}

/** Whether the file is a test, or belongs to one, and the service does not import it. */
export function isOtherTest(file: string, evidence: Evidence): boolean {
  // Without coverage, the service may load the file unnoticed, so a folder such as `spec/` does not prove a test.
  const isNamedSo = isBlind(evidence) ? hasTestName(file) : looksLikeTest(file);
  return !evidence.serviceFiles.has(file) && (isNamedSo || importsTestRunner(file, evidence));
}

export function importsTestRunner(file: string, { code }: Evidence): boolean {
  const runner = /^(import|from) pytest\b|["'](node:test|vitest|@jest\/globals|@playwright\/test)["']/m;
  return isCode(file) && runner.test(code.textOf(file));
}

/** Whether the file is in a package, such as a front end, of which the service uses nothing. */
export function isOfOtherProject(file: string, evidence: Evidence): boolean {
  const folder = evidence.code.packageOf(file);
  const isNamed = evidence.run.startText.split(/[^\w.-]+/).includes(posix.basename(folder));
  return folder !== "." && !isBlind(evidence) && !isNamed && !usedFoldersOf(evidence).has(folder);
}

/**
 * Whether the service may run an installed copy of this file, as after `pip install .`. That is assumed if the service
 * loads an installed package with the same name as the package that contains the file.
 */
export function isInstalledCopy(file: string, { code, coverage }: Evidence): boolean {
  const top =
    isPython(file) && foldersOf(file).findLast((one) => code.changes.textOf(`${one}/__init__.py`) !== undefined);
  const name = isPython(file) ? posix.basename(top || file, ".py") : packageNameOf(code.packageOf(file), code);
  return name !== undefined && coverage.packages.has(name);
}

/** Whether a start command names a folder of data that contains the file, as `loaddata data/` does. */
function isNamedByStart(file: string, { run }: Evidence): boolean {
  const words = isCode(file) ? [] : run.startText.split(/[\s"'=]+/).map((word) => word.replace(/^\.\/|\*.*/g, ""));
  return words.some((word) => /\w\/$/.test(word) && `/${file}`.includes(`/${word}`));
}

/** Whether code names the file in a string. Hooks miss a read after an error, or in a process without a hook. */
function isMentioned(file: string, evidence: Evidence): boolean {
  return mentionedNamesOf(evidence).has(posix.basename(file));
}

const mentionedNamesOf = onceFor(({ code, serviceFiles, startScripts, testFiles }: Evidence): ReadonlySet<string> => {
  const texts = [...serviceFiles, ...startScripts, ...testFiles].filter(isCode).map(code.textOf);
  const withoutImports = texts.map((text) =>
    text.replace(/\b(from |import[ (]|require\()["'][^"'\n]*\.[cm]?js["']/g, ""),
  );
  return new Set(withoutImports.flatMap((text) => text.match(/(?<=["'`/])[\w.-]{1,100}\.\w+(?=["'`])/g) ?? []));
});

const usedFoldersOf = onceFor(({ serviceFiles, startScripts, runs, run }: Evidence): ReadonlySet<string> => {
  const files = [...serviceFiles, ...startScripts, ...runs.outputs, posix.join(run.directory, "package.json")];
  return new Set(files.flatMap(foldersOf));
});

/** Lists the folders that contain a path, innermost first, without the repository's root. */
function foldersOf(path: string): readonly string[] {
  const folder = posix.dirname(path);
  return folder === "." || folder === path ? [] : [folder, ...foldersOf(folder)];
}
