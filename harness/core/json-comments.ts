/** Keeps the comments of a JSON file that is written again. */
import { visit } from "jsonc-parser";

/** Puts each comment of the old text above the line that it stood beside or above, or else at the top. */
export function withCommentsOf(old: string, text: string): string {
  const lines = text.split("\n").map((line) => [line]);
  visit(old, {
    onComment(offset, length) {
      const beside = /.*$/.exec(old.slice(0, offset))?.[0].trim();
      const owner = beside || /^\s*([{"].*)/m.exec(old.slice(offset + length))?.[1] || "";
      const plain = (line = ""): string => line.replace(/\s|,\s*$/g, "");
      const group = lines.find((one) => plain(one.at(-1)) === plain(owner)) ?? lines[0];
      group?.splice(-1, 0, `${/^ */.exec(group.at(-1) ?? "")?.[0]}${old.slice(offset, offset + length)}`);
    },
  });
  return lines.flat().join(/\r\n/.test(old) ? "\r\n" : "\n");
}
