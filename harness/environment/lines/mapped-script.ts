/** Finds the source of the functions in a script that Node.js runs. */
import { readFileSync } from "node:fs";
import { createRequire, type SourceMap } from "node:module";
import { fileURLToPath } from "node:url";
import { LineStarts } from "../../core/line-starts.ts";
import { orElse } from "../../core/or-else.ts";

const { readMap }: import("./node/source-maps.cts").Exports = createRequire(import.meta.url)("./node/source-maps.cjs");

interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export interface MappedScript {
  readonly files: readonly string[];
  /** Where the function with these offsets begins. Undefined for the script itself, and for a compiler's own code. */
  readonly startOf: (from: number, to: number) => Position | undefined;
}

/** A compiler may map nothing before the first parameter or statement of a function. */
const UNMAPPED_CHARACTERS_MAX = 200;

/** Undefined if a loader has changed the code, and has left no source map. */
export function mappedScript(path: string, code: string): MappedScript | undefined {
  const lines = new LineStarts(code);
  const positionAt = (offset: number): Position => {
    const line = lines.lineOf(offset);
    return { file: path, line, column: offset - lines.offsetOf(line, 0) };
  };
  const isWhole = (from: number, to: number): boolean => from === 0 && to >= code.length;
  const map = orElse(() => readMap(path, code), undefined);
  if (map === undefined)
    return keepsLines(path, code)
      ? { files: [path], startOf: (from, to) => (isWhole(from, to) ? undefined : positionAt(from)) }
      : undefined;
  const startOf = (from: number, to: number): Position | undefined => {
    if (isWhole(from, to)) return undefined;
    for (let offset = from; offset < Math.min(to, from + UNMAPPED_CHARACTERS_MAX); offset += 1) {
      const found = originalOf(positionAt(offset), map);
      if (found) return found;
    }
    return undefined;
  };
  return { files: map.payload.sources.map(fileOf), startOf };
}

/** Node.js replaces the types of TypeScript with spaces, and adds a comment at the end. */
function keepsLines(path: string, code: string): boolean {
  const lengthsOf = (text: string): string =>
    text
      .replace(/^\uFEFF|\/\/# sourceURL=.*\s*$/g, "")
      .split("\n")
      .map((line) => line.length)
      .join()
      .replace(/(,0)+$/, "");
  return lengthsOf(orElse(() => readFileSync(path, "utf8"), "")) === lengthsOf(code);
}

function originalOf({ line, column }: Position, map: SourceMap): Position | undefined {
  const entry = map.findEntry(line - 1, column);
  if (
    !("originalSource" in entry) ||
    !entry.originalSource ||
    entry.generatedLine !== line - 1 ||
    entry.generatedColumn !== column
  )
    return undefined;
  return { file: fileOf(entry.originalSource), line: entry.originalLine + 1, column: entry.originalColumn };
}

/** A bundler has a scheme of its own, as in `webpack://shop/./src/app.ts`. */
function fileOf(url: string): string {
  return url.startsWith("file:")
    ? fileURLToPath(url)
    : decodeURI(new URL(url).pathname).replace(/^\/(\[project\]\/)?/, "");
}
