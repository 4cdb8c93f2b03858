/** Reads a JSON file with comments, and keeps them when the file is written again. */
import { parse, stripComments, visit } from "jsonc-parser";

/** Matches a `#` comment in its group. It also matches strings and `//` comments, because those can contain a `#`. */
const HASH_COMMENT = /"(?:\\.|[^"\\])*"|'[^'\n]*'|\/\/.*|(?<=^|\s)#(.*)/gm;

/** Whatever can be read of the text. It ignores comments and mistakes. */
export function looseJson(text: string): unknown {
  return parse(text);
}

/** Puts each comment of the old text above the line that it stood beside or above, or else at the top. */
export function withCommentsOf(given: string, text: string): string {
  const old = given.replace(HASH_COMMENT, (whole, comment?: string) =>
    comment === undefined ? whole : `//${comment}`,
  );
  const lines = text.split("\n").map((line) => [line]);
  visit(old, {
    onComment(offset, length) {
      const beside = /.*$/.exec(old.slice(0, offset))?.[0].trim();
      const owner = beside || /^\s*([{"].*)/m.exec(stripComments(old.slice(offset + length)))?.[1] || "";
      const group = lines.find((one) => plain(one.at(-1)) === plain(owner)) ?? lines[0];
      group?.splice(-1, 0, `${/^ */.exec(group.at(-1) ?? "")?.[0]}${old.slice(offset, offset + length)}`);
    },
  });
  return lines.flat().join(/\r\n/.test(old) ? "\r\n" : "\n");
}

/** The parts of a line, without their spaces, quotes, and order, which a rewrite may change. */
function plain(line = ""): string {
  return String(
    line
      .replace(/[\s"']|,\s*$/g, "")
      .split(/[,{}]/)
      .sort(),
  );
}
