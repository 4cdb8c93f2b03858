/** Maps the functions of a script that Node.js runs back to their source files. */
import { createRequire, type SourceMap } from "node:module";
import { LineStarts } from "../../core/line-starts.ts";
import { orElse } from "../../core/or-else.ts";
import { fileText } from "../machine/files.ts";

const { fileOf, readMap }: import("./node/source-maps.cts").Exports = createRequire(import.meta.url)(
  "./node/source-maps.cjs",
);

interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export interface MappedScript {
  readonly files: readonly string[];
  /**
   * Returns where a function begins in its source file. `from` and `to` are the function's offsets in the script.
   * Returns undefined if they span the whole script, or generated code that has no source.
   */
  readonly startOf: (from: number, to: number) => Position | undefined;
}

/**
 * How many characters to search from the start of a function for a position that the source map knows. The map's first
 * entry for a function may be as late as its first parameter or statement.
 */
const UNMAPPED_CHARACTERS_MAX = 200;

/** Maps a script to its sources. Returns undefined if a loader has changed the code without leaving a source map. */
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

/** Whether the running code has the same line lengths as its file, as when Node.js replaces types with spaces. */
function keepsLines(path: string, code: string): boolean {
  const lengthsOf = (text: string): string =>
    text
      .replace(/^\uFEFF|\/\/# sourceURL=.*\s*$/g, "")
      .split("\n")
      .map((line) => line.length)
      .join()
      .replace(/(,0)+$/, "");
  return lengthsOf(fileText(path)) === lengthsOf(code);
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
