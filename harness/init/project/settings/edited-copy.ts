/**
 * Runs each process in a copy of the project, in which the run's addresses replace hard-coded ones. Variables cannot
 * override an address in a config file or a script. The project's own files stay unchanged.
 */
import { basename, join } from "node:path";
import type { Written } from "../../../http/samples/sample.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { mapIn } from "../../../target-file/file-value.ts";
import { USUAL_PORTS, withPortOfRun } from "../databases/default-port.ts";
import { BROKER } from "../databases/kafka-broker.ts";
import { MONGO } from "../databases/mongo-server.ts";
import { SQL_CLIENTS } from "../databases/sql-files.ts";
import type { Stack } from "../stacks/stack.ts";
import { hoistingFolders, pathBelow } from "../stacks/workspace.ts";
import { isEnvFile } from "./env-files.ts";
import { portEdits, storeEdits } from "./setting-edits.ts";
import { codeFiles, configFiles, SAMPLE_MARK, type SettingsFile } from "./settings.ts";

export const ENTERS_COPY = ". ${files}/copy.sh && ";

const SCRIPT = "copy.sh";
/**
 * These folders are large, so they are linked instead of copied. So is every `node_modules`, including those of
 * workspace packages.
 */
const LINKED = [".venv", "venv", "vendor", ".idemproof"];
const LEFT_OUT = [
  ...[...LINKED, ".git", "reports"].map((name) => `--exclude ./${name}`),
  "--exclude node_modules",
].join(" ");

/**
 * Returns a `start` whose copy has the run's store addresses in its files. The copy also gets the files that exist only
 * as samples.
 */
export function withStoresInCopy(start: Written, files: ProjectFiles, stack: Stack | null): Written | null {
  const edited = [...configFiles(files), ...codeFiles(files)]
    .filter(({ path }) => realPath(path) === path || !files.has(realPath(path)))
    .map((file) => [file, storeEdits(file, stack ?? { libraries: "" })] as const)
    .filter(([{ path, isCode }, edits]) => edits.length > 0 || (!isCode && realPath(path) !== path));
  const copied = withCopy(start, files, edited, envFileSteps(files, Object.keys(mapIn(start, ["env"]))));
  const stores = edited.flatMap(([, edits]) => storesWithoutPort(edits));
  return copied && stores.reduce((one, store) => withPortOfRun(one, store, files.has("package.json")), copied);
}

/**
 * Returns a `start` whose copy has `${port}` in each config file with this port. Returns null if no file has the port.
 */
export function withPortInCopy(start: Written, port: string, files: ProjectFiles): Written | null {
  const edited = configFiles(files)
    .filter(({ path }) => realPath(path) === path || !files.has(realPath(path)))
    .map((file) => [file, portEdits(file, port)] as const)
    .filter(([, edits]) => edits.length > 0);
  return withCopy(start, files, edited, []);
}

function realPath(path: string): string {
  return path.replace(/[^/]+$/, (name) => name.replace(SAMPLE_MARK, "").replace(/^env$/, ".env"));
}

/**
 * Writes the run's variables into the env files of the copy. A service may require its env file, read only that file,
 * or prefer it to variables.
 */
function envFileSteps(files: ProjectFiles, names: readonly string[]): readonly string[] {
  const [, ofViper] = (files.find(/SetConfigType\("env"/) && files.find(/SetConfigName\("([\w.-]+)"/)?.match) ?? [];
  const paths = [
    ...files.paths.filter((path) => /^[\w./-]+$/.test(path) && isEnvFile(basename(path))).map(realPath),
    ...(files.find(/dotenv|["'/]\.env["']/) ? [".env"] : []),
    ...(ofViper === undefined ? [] : [`${ofViper}.env`]),
  ];
  const set = `'^(export )?(${names.filter((name) => /^\w+$/.test(name)).join("|")}) ?='`;
  return [...new Set(paths)].map(
    (path) => `{ grep -sEv ${set} "$project/${path}"; env | grep -E ${set}; true; } > ${path}`,
  );
}

/**
 * Returns a `start` that runs in the edited copy, or null if nothing changes. `more` has extra lines for the script
 * that makes the copy.
 */
export function withCopy(
  start: Written,
  project: ProjectFiles,
  edited: readonly (readonly [SettingsFile, readonly string[]])[],
  more: readonly string[],
): Written | null {
  // Make no second copy if the service already runs in a copy in the scratch folder, which also holds its database.
  if (String(start["command"]).includes("cd ${scratch}")) return null;
  const files = { ...mapIn(start, ["files"]) };
  const append = (name: string, lines: readonly string[], first = ""): void => {
    const before = String(files[name] ?? first);
    files[name] = [before, ...lines.filter((line) => !before.includes(line)).map((line) => `${line}\n`)].join("");
  };
  for (const [{ path }, edits] of edited) {
    const name = `${path.replace(/^\W+/, "").replaceAll("/", "-")}.sed`;
    append(name, edits, `# for the copy of ${path}\n`);
    append(SCRIPT, editingSteps(path, name), copyingSteps(project));
  }
  if (more.length > 0) append(SCRIPT, more, copyingSteps(project));
  if (JSON.stringify(files) === JSON.stringify(mapIn(start, ["files"]))) return null;
  return { ...start, ...inCopy(start), files };
}

/** Removes the copy from `start`. Returns null if the copy is still needed for the run's env files. */
export function withoutCopy(start: Written): Written | null {
  const { files: _, ...steps } = start;
  const files = mapIn(start, ["files"]);
  if (String(files[SCRIPT]).includes("env | grep")) return null;
  const others = Object.entries(files).filter(([name]) => name !== SCRIPT && !name.endsWith(".sed"));
  const plain = JSON.parse(JSON.stringify(steps).replaceAll(ENTERS_COPY, ""));
  return { ...plain, ...(others.length > 0 && { files: Object.fromEntries(others) }) };
}

/**
 * `tar -h` copies the targets of symlinks, so an edit in the copy cannot overwrite an original file. The rest of a
 * workspace is linked around the copy.
 */
function copyingSteps(project: ProjectFiles): string {
  const above = hoistingFolders(project);
  const copy = join("${files}/copy-$$", pathBelow(project, above));
  const linksAbove = above.map(
    (up) =>
      `ls -A "$project/${up}" | while read -r one; do test -e "${up}/$one" || ln -s "$project/${up}/$one" ${up}; done\n`,
  );
  return `project=$PWD
mkdir -p ${copy} && cd ${copy} || exit 1
tar -chf - -C "$project" ${LEFT_OUT} . | tar -xf -
for one in ${LINKED.join(" ")}; do test ! -e "$project/$one" || ln -s "$project/$one" .; done
(cd "$project"; find . -maxdepth 4 -name node_modules -prune) | while read -r one; do test -e "$one" || ln -s "$project/$one" "$one"; done
${linksAbove.join("")}`;
}

function editingSteps(path: string, script: string): readonly string[] {
  const sed = `sed -E -f \${files}/${script}`;
  const built = `$(find dist build -name ${basename(path).replace(/ts$/, "js")} 2>/dev/null)`;
  return [
    `${sed} "$project/${path}" > ${realPath(path)}`,
    ...(path.endsWith("ts") ? [`for one in ${built}; do ${sed} "$project/$one" > "$one"; done`] : []),
  ];
}

function inCopy(start: Written): Written {
  const entering = (name: string, command: unknown): unknown => {
    const isOwn = typeof command === "string" && name !== BROKER && name !== MONGO.name;
    const isDone = isOwn && [ENTERS_COPY, ...Object.values(SQL_CLIENTS)].some((one) => command.includes(one));
    return isOwn && !isDone ? `${ENTERS_COPY}${command}` : command;
  };
  const all = (map: Written, names: readonly string[]): Written =>
    Object.fromEntries(names.filter((name) => name in map).map((name) => [name, entering(name, map[name])]));
  const beside = mapIn(start, ["beside"]);
  return {
    ...all(start, ["migrate", "prepare", "seed", "command"]),
    ...("beside" in start && { beside: all(beside, Object.keys(beside)) }),
  };
}

/** The stores for which a file names a host but no port, so that the driver uses the default port. */
function storesWithoutPort(edits: readonly string[]): readonly (readonly [string, number])[] {
  const count = (name: string): number => edits.filter((one) => one.includes(`\${${name}}`)).length;
  return Object.entries(USUAL_PORTS).filter(([store]) => count(`${store}.host`) > count(`${store}.port`));
}
