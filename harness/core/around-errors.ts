/** A service that logs every request buries its error among other lines. */

const ERROR = /error|exception|traceback|panic|fatal/i;

/** Of more than `most` lines, those from the first error to the last. They may still be too many. */
export function aroundErrors(lines: readonly string[], most: number): readonly string[] {
  const first = lines.findIndex((line) => ERROR.test(line));
  if (lines.length <= most || first < 0) return lines;
  const from = Math.min(first, lines.length - most);
  return lines.slice(from, Math.max(from + most, lines.findLastIndex((line) => ERROR.test(line)) + 1));
}
