/** Finds a Python project's production start command in its Procfile or Dockerfile. */
import { join } from "node:path";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { deployedCommands } from "../documented-commands.ts";

/** For each server, the option that makes it listen on the replica's port. */
const ADDRESSES = new Map([
  ["gunicorn", "--bind 127.0.0.1:${port}"],
  ["hypercorn", "--bind 127.0.0.1:${port}"],
  ["uvicorn", "--port ${port}"],
  ["daphne", "--port ${port}"],
  ["granian", "--port ${port}"],
  ["waitress-serve", "--listen=127.0.0.1:${port}"],
]);
/**
 * The options to keep, which locate the application or affect its speed. Others name addresses, users, and files of the
 * production machine.
 */
const KEPT_OPTION =
  / (?:(?:-[wkc] ?|--(?:workers|threads|worker-class|worker-connections|config|timeout|keep-alive|loop|http|interface|chdir|app-dir|pythonpath)[ =])[\w.][\w./:-]*|--(?:preload|factory|call|no-access-log))(?= |$)/g;
const SETS_CONCURRENCY = / (-[kc]|--(threads|worker-class|config)|(-w ?|--workers[ =])(?!1\b)\d)/;
/** Without this option, gunicorn serves one request at a time, so duplicate requests would never overlap. */
const THREADS = "--threads 20";
const GEVENT = /\bmonkey\.patch_all\(/;
const APPLICATION = /^([a-z_][\w.]*)(:[a-z_][\w.]*(\(\))?)?$/i;

/**
 * `root` is the folder from which modules are imported. Returns undefined if no production command can run in this
 * folder.
 */
export function productionCommand(files: ProjectFiles, libraries: string, root: string): string | undefined {
  return deployedCommands(files)
    .flatMap((line) => line.split(/&&|;/))
    .map((step) => onThisMachine(step, files, libraries, root))
    .find(Boolean);
}

export function gunicornCommand(application: string, files: ProjectFiles): string {
  // Once gevent has patched the standard library, a worker with threads hangs at its first request.
  const module = `${application.replace(/:.*/, "").replaceAll(".", "/")}.py`;
  const isPatched = files.sources.some(({ path, text }) => `/${path}`.endsWith(`/${module}`) && GEVENT.test(text));
  return `gunicorn ${quoted(application)} ${ADDRESSES.get("gunicorn")} ${isPatched ? "-k gevent" : THREADS}`;
}

function onThisMachine(step: string, files: ProjectFiles, libraries: string, root: string): string | undefined {
  const words = step
    .replaceAll(/\$\{\w+:?-([^}]*)\}/g, "$1")
    .replaceAll(/["']/g, "")
    .split(/\s+/);
  const programs = words.map((word) => word.replace(/.*\//, ""));
  const program = programs.find((one) => ADDRESSES.has(one));
  if (program === undefined || !libraries.toLowerCase().includes(program.replace("-serve", ""))) return undefined;
  const rest = ` ${words.slice(programs.indexOf(program) + 1).join(" ")}`;
  const options = rest.match(KEPT_OPTION)?.join("") ?? "";
  const [, folder = root] = /--(?:chdir|app-dir|pythonpath)[ =](\S+)/.exec(options) ?? [];
  const found = rest
    .replaceAll(KEPT_OPTION, "")
    .split(" ")
    .filter((word) => isApplication(word, files, [folder, "."]));
  const application = found.find((word) => /[:.]/.test(word)) ?? found[0];
  if (application === undefined) return undefined;
  const isSerial = program === "gunicorn" && !SETS_CONCURRENCY.test(options) && !files.has("gunicorn.conf.py");
  const all = `${ADDRESSES.get(program)}${options}${isSerial ? ` ${THREADS}` : ""}`;
  // Put the options first for Waitress, which ignores options after the application.
  return program === "waitress-serve" ? `${program} ${all} ${application}` : `${program} ${quoted(application)} ${all}`;
}

/** Checks that the module exists here, because a Docker image may use a different folder layout. */
function isApplication(word: string, files: ProjectFiles, folders: readonly string[]): boolean {
  const path = APPLICATION.exec(word)?.[1]?.replaceAll(".", "/");
  const paths = path === undefined ? [] : [`${path}.py`, `${path}/__init__.py`];
  return folders.some((folder) => paths.some((one) => files.has(join(folder, one))));
}

function quoted(application: string): string {
  return application.endsWith("()") ? `'${application}'` : application;
}
