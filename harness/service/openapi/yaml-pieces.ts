/**
 * Parses a large YAML text piece by piece. The parser needs about 70 times the size of its input, so a whole document of
 * 15 MB would need a gigabyte. The entries of a block map do not depend on each other, unless they use anchors.
 */
import { getHeapStatistics } from "node:v8";
import { parse } from "yaml";
import { isMap } from "../../core/json.ts";

const PIECE_CHARACTERS = 200_000;
/** The parser's memory use per character, with a margin for dense text. */
const HEAP_PER_CHARACTER = 120;
const OPTIONS = { merge: true, uniqueKeys: false, maxAliasCount: 10_000, logLevel: "error" } as const;
/** A key whose value is in the lines below it. */
const OPENING = /^ *([^\s#&*!|>{[].*):[ \t]*(#.*)?\n/;

export function parseYaml(text: string, pieceCharacters = PIECE_CHARACTERS): unknown {
  try {
    return inPieces(text.replace(/^((#.*)?\n)*---[ \t]*\n/, ""), pieceCharacters);
  } catch {
    // Fall back to the whole text. An alias may have its anchor in another piece, and errors need the real line number.
    return whole(text);
  }
}

function whole(text: string): unknown {
  const { heap_size_limit: limit, used_heap_size: used } = getHeapStatistics();
  const needed = text.length * HEAP_PER_CHARACTER;
  if (needed < limit - used) return parse(text, OPTIONS);
  const megabytes = Math.ceil((needed + used) / 2 ** 20);
  throw new Error(
    `found YAML that can only be read as a whole, which needs more memory: convert it to JSON, or set NODE_OPTIONS=--max-old-space-size=${megabytes}`,
  );
}

function inPieces(text: string, size: number): unknown {
  const [, indent, first = ""] = /^( *)([^\s#]\s?)/m.exec(text) ?? [];
  if (text.length <= size || indent === undefined || /^(-\s|[[{])/.test(first)) return whole(text);
  const entries = text.split(new RegExp(`^(?=${indent}(?!-\\s)[^\\s#])`, "m"));
  const maps = piecesOf(entries, size).map((piece) => {
    const [line, key] = (piece.length > size && OPENING.exec(piece)) || [];
    if (line === undefined) return whole(piece);
    const [name = ""] = Object.keys(parse(`${key}:`, OPTIONS));
    return { [name]: inPieces(piece.slice(line.length), size) };
  });
  if (maps.length === 1) return maps[0];
  if (!maps.every((map) => map === null || isMap(map))) throw new Error("the text is no block map");
  return Object.fromEntries(maps.flatMap((map) => Object.entries(map ?? {})));
}

/** Groups consecutive YAML entries into pieces of at most `size` characters. A larger entry is a piece by itself. */
function piecesOf(entries: readonly string[], size: number): readonly string[] {
  const pieces: string[] = [];
  for (const entry of entries) {
    const last = pieces.at(-1);
    if (last !== undefined && last.length + entry.length <= size) pieces[pieces.length - 1] += entry;
    else pieces.push(entry);
  }
  return pieces;
}
