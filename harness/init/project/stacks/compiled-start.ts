/**
 * Starts the build output instead of `nest start` or `ts-node`. These compile on every start, and a run starts a
 * service many times.
 */
import { join, relative } from "node:path";
import { parseJson } from "../../../core/json.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { valueIn } from "../../../target-file/file-value.ts";

const NEST = /^(?:npx |\S*\/)?nest start(?: ([a-z][\w-]*))?$/;
const TS_NODE = /^(?:npx |\S*\/)?ts-node(?: -T| --transpile-only| --files)* ([\w./-]+)\.ts$/;

/**
 * `build` has the steps of the `build` script. Returns undefined if they do not compile the code that `command` runs.
 */
export function compiledStart(command: string, build: readonly string[], files: ProjectFiles): string | undefined {
  const paths = [...new Set(nestResults(command, build, files) ?? tscResults(command, build, files))];
  if (paths.length === 0 || paths.some((path) => /[^\w./-]/.test(path))) return undefined;
  // Picks the newest file. The output layout depends on which files the compiler includes, and an earlier build may
  // have left the other layout.
  return `node ${paths.length === 1 ? paths[0] : `$(ls -t ${paths.join(" ")} 2>/dev/null | head -1)`}`;
}

function nestResults(command: string, build: readonly string[], files: ProjectFiles): readonly string[] | undefined {
  const [isNest, app] = NEST.exec(command) ?? [];
  const isBuilt = new RegExp(`\\bnest build${app === undefined ? "" : ` ${app}`}($| -)`);
  if (!isNest || !build.some((step) => isBuilt.test(step))) return undefined;
  const settings = parseJson(files.text("nest-cli.json"));
  const setting = (...path: readonly string[]) =>
    valueIn(settings, ["projects", app ?? "", ...path]) ?? valueIn(settings, path);
  const config = String(setting("compilerOptions", "tsConfigPath") ?? "tsconfig.build.json");
  const folder = folderOf("outDir", files, config) ?? "dist";
  const entry = `${setting("entryFile") ?? "main"}.js`;
  return [join(folder, String(setting("sourceRoot") ?? "src"), entry), join(folder, entry)];
}

function tscResults(command: string, build: readonly string[], files: ProjectFiles): readonly string[] {
  const [, source] = TS_NODE.exec(command) ?? [];
  const [compiles, config = "tsconfig.json"] = /\btsc(?: (?:-p|--project) (\S+\.json))?$/m.exec(build.join("\n")) ?? [];
  const [folder, root] = [folderOf("outDir", files, config), folderOf("rootDir", files, config)];
  const isSilent = /^[^/\n]*"(noEmit|emitDeclarationOnly)": *true/m.test(files.text(config));
  if (source === undefined || !compiles || folder === undefined || isSilent) return [];
  const names = root === undefined ? [source, source.replace(/^(\.\/)?[^/]+\//, "")] : [relative(root, source)];
  return names.map((name) => join(folder, `${name}.js`));
}

/**
 * Reads a folder setting from `config`, or else from tsconfig.json. Uses a pattern, because these files may have
 * comments.
 */
function folderOf(key: string, files: ProjectFiles, config: string): string | undefined {
  return [config, "tsconfig.json"].flatMap((path) => {
    const [, folder] = new RegExp(`"${key}": *"([^"]+)"`).exec(files.text(path).replaceAll(/^\s*\/\/.*/gm, "")) ?? [];
    return folder === undefined ? [] : join(path, "..", folder);
  })[0];
}
