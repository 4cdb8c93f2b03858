/** Finds the service's start commands in its README, Makefile, Procfile, or Dockerfile. */
import { parseJson } from "../../core/json.ts";
import { isAside, type ProjectFiles } from "../../service/source/project-files.ts";
import { withoutSecrets } from "./stacks/package-scripts.ts";
import { onFreePort } from "./stacks/stack.ts";

const PAGE = /^(readme[\w.-]*|makefile|procfile|dockerfile)$/i;
const BEFORE = /^\s*(?:[$>@]\s*|web: *)?(?:[A-Z_]+=\S* +)*(?:(?:uv|poetry|pipenv) run |\S*venv\/bin\/)?/;
const PLAIN = /^[\w./-]+( [\w./:=,-]+| \$\{port\})+$/;
const OTHER_WORK = /test|seed|migrat|worker|consumer|setup|init|install|create|reset|drop|clean|client|manage\.py/i;
const PYTHON_WORKER = /^python[\d.]* (?:-m ([\w.]+)|([\w./-]+)\.py)$/;
/** Matches a Python script that runs until it is stopped. Only such a script can be a worker beside the service. */
const KEEPS_RUNNING = /^\s*while (True|not |\w*running)|_forever\(|start_consuming\(|\.work\(/m;
const SERVES = /\.(listen|run|run_app|serve_forever)\(|\bserve\(/;
const SUBCOMMAND = /^(serve|server|start|run|api|http|rest|web)([-_:]?(server|api|http|rest))?$/;

/**
 * All documented commands that consist of a program and plain arguments. Leading variables and virtualenv paths are
 * removed.
 */
function allCommands(files: ProjectFiles): readonly string[] {
  const commands = files.paths
    .filter((path) => PAGE.test(path))
    .flatMap((path) => files.text(path).split("\n"))
    .flatMap((line) => [inOneLine(line), ...(line.match(/(?<=`)[^`]+(?=`)/g) ?? [])])
    .map((line) => onFreePort(line.replace(BEFORE, "").replace(/\s+#.*| --reload\b/g, "")).trim())
    .filter((line) => PLAIN.test(line) && withoutSecrets(line) === line);
  return [...new Set(commands)];
}

function documentedCommands(files: ProjectFiles): readonly string[] {
  return allCommands(files).filter((line) => !OTHER_WORK.test(line));
}

/** The documented worker commands, such as `python worker.py`, with their names. */
export function pythonWorkers(files: ProjectFiles): readonly (readonly [name: string, command: string])[] {
  return allCommands(files).flatMap((command) => {
    const [, module, script = module?.replaceAll(".", "/") ?? ""] = PYTHON_WORKER.exec(command) ?? [];
    const [name] = /(?<=^|[/_-])(worker|consumer|relay)$/.exec(script) ?? [];
    const path = `${script.replace(/^\.\//, "")}.py`;
    const isWorker = name !== undefined && !isAside(path) && KEEPS_RUNNING.test(files.text(path));
    return isWorker ? [[name, command.replace(/^\S+/, "python3")] as const] : [];
  });
}

/** The documented commands that start a Python server of this project, followed by every script that starts one. */
export function pythonCommands(files: ProjectFiles, libraries: string): readonly string[] {
  const isServer = (path: string): boolean => !isAside(path) && SERVES.test(files.text(path));
  const documented = documentedCommands(files).flatMap((command) => {
    const [program = "", first = "", ...others] = command.split(" ");
    if (/^python[\d.]*$/.test(program)) {
      const path = first === "-m" ? `${others[0]?.replaceAll(".", "/")}.py` : first;
      return isServer(path) ? ["python3", first, ...others].join(" ") : [];
    }
    const isListed = libraries.split(/[^\w-]+/).includes(program);
    const serves = /^(uvicorn|gunicorn|hypercorn)$/.test(program) || [first, ...others].some(isSubcommand);
    return isListed && serves ? command : [];
  });
  const scripts = files.sources
    .filter(({ path, text }) => /^[\w/-]+\.py$/.test(path) && !isAside(path) && !OTHER_WORK.test(path) && isMain(text))
    .map(({ path }) => `python3 ${path}`);
  return [...new Set([...documented, ...scripts])];
}

/**
 * The documented commands that run a Node.js server from source. Build output is excluded, because it may be outdated.
 */
export function nodeCommands(files: ProjectFiles): readonly string[] {
  return documentedCommands(files).filter((command) => {
    const [program, path = ""] = command.split(" ");
    return (
      program === "node" &&
      files.sources.some((one) => one.path === path.replace(/^\.\//, "")) &&
      !isAside(path) &&
      SERVES.test(files.text(path))
    );
  });
}

/**
 * The subcommands that start the server, such as `serve` in `go run . serve`, in `./wallet serve`, or in a Cobra
 * command.
 */
export function documentedSubcommands(files: ProjectFiles): readonly string[] {
  const words = documentedCommands(files).flatMap((command) => /^(?:go run |\.?\/)\S+ (\S+)$/.exec(command)?.[1] ?? []);
  const ofCobra = files.sources.flatMap(({ text }) => text.match(/(?<=\bUse: +")[\w:-]+/g) ?? []);
  return [...new Set([...words, ...ofCobra].filter(isSubcommand))];
}

/** The subcommand with which the project's Docker image starts, such as `serve` in `CMD ["serve"]`. */
export function imageSubcommand(files: ProjectFiles): string | undefined {
  const [program = "", word = ""] = imageWords(files);
  // After a shell script or a wrapper, the next word is a program name and not a subcommand.
  const isOwn = isSubcommand(word) && !/sh$|init$|tini$|(^|\/)go$/.test(program);
  return isOwn && files.find(new RegExp(`"${word}[" ]`)) ? word : undefined;
}

/**
 * The commands that start the service in production: the Procfile's `web` process, and then the Dockerfile's command.
 */
export function deployedCommands(files: ProjectFiles): readonly string[] {
  return [/^web:\s*(.+)/m.exec(files.text("Procfile"))?.[1] ?? "", imageWords(files).join(" ")].filter(Boolean);
}

/** If a Node.js project's only start script is `dev`, adds its deployed command as the script `start`. */
export function withDeployedStart(scripts: Readonly<Record<string, string>>, files: ProjectFiles) {
  if (!("dev" in scripts) || ["start:prod", "start", "serve"].some((name) => name in scripts)) return scripts;
  const start = deployedCommands(files).find((command) => {
    const [, path = "", name = ""] = /^(?:node ([\w.][\w./-]*)|npm run ([\w:-]+))$/.exec(command) ?? [];
    // Checks that the path exists here or gets built, because an image may keep its files in other folders.
    const isBuilt = /^(\.\/)?(dist|build)\//.test(path) && "build" in scripts;
    return name in scripts || isBuilt || (path !== "" && files.has(path));
  });
  return start === undefined ? scripts : { ...scripts, start };
}

function imageWords(files: ProjectFiles): readonly string[] {
  const text = files.text(files.paths.find((path) => /^dockerfile$/i.test(path)) ?? "");
  const lines = text.replaceAll(/\\\r?\n/g, " ").split("\n");
  return ["ENTRYPOINT ", "CMD "]
    .map((word) => lines.findLast((line) => line.startsWith(word)) ?? "")
    .flatMap((line) => inOneLine(line.trim()).match(/\S+/g) ?? []);
}

/** Whether the word is a subcommand that starts a server, such as `serve`. */
export function isSubcommand(word: string): boolean {
  return SUBCOMMAND.test(word);
}

function isMain(text: string): boolean {
  return /^if __name__[\s\S]*\b(app\w*\.run|uvicorn\.run|run_app|serve_forever)\(/m.test(text);
}

function inOneLine(line: string): string {
  const rest = line.replace(/^(CMD|ENTRYPOINT) +/, "");
  const words = rest === line ? undefined : parseJson(rest);
  return Array.isArray(words) ? words.join(" ") : rest;
}
