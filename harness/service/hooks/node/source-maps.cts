/** Reads the source map of a script. Both Idemproof and its hook inside the service's processes load this file. */
const fs: typeof import("node:fs") = require("node:fs");
const modules: typeof import("node:module") = require("node:module");
const { fileURLToPath, pathToFileURL }: typeof import("node:url") = require("node:url");

type SourceMap = InstanceType<typeof modules.SourceMap>;

const MAP_URL = /\/[/*]# sourceMappingURL=(\S+)\s*(\*\/\s*)?$/;

/**
 * Reads a script's source map, and resolves its sources to URLs. Returns undefined if the script names no map. Throws
 * if the named map is missing or damaged.
 */
function readMap(path: string, code: string): SourceMap | undefined {
  const [, given] = MAP_URL.exec(code.slice(code.lastIndexOf("# sourceMappingURL=") - 2)) ?? [];
  if (given === undefined) return undefined;
  const isInline = given.startsWith("data:");
  const url = isInline ? pathToFileURL(path) : new URL(given, pathToFileURL(path));
  const text = isInline ? Buffer.from(given.slice(given.indexOf(",") + 1), "base64") : fs.readFileSync(url);
  const map = JSON.parse(text.toString());
  const sources = map.sources.map((source: string) => new URL(`${map.sourceRoot ?? ""}${source}`, url).href);
  return new modules.SourceMap({ ...map, sources });
}

/**
 * Converts an entry of a source map's `sources` to a file path. A `file:` URL gives an absolute path. A bundler's URL,
 * such as `webpack://shop/./src/app.ts`, gives only the last part of the path: `src/app.ts`.
 */
function fileOf(url: string): string {
  if (url.startsWith("file:")) return fileURLToPath(url);
  return decodeURI(new URL(url).pathname).replace(/^\/(\[project\]\/)?/, "");
}

const exported = { fileOf, readMap };
export type Exports = typeof exported;
module.exports = exported;
