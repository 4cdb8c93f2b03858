/** Finds the errors in a log. If a service logs every request, they are hard to see among the other lines. */

const ERROR = /error|exception|traceback|panic|fatal/i;

/**
 * If there are more than `most` lines, keeps the range from the first error to the last. The result may still exceed
 * `most`.
 */
export function aroundErrors(lines: readonly string[], most: number): readonly string[] {
  const first = lines.findIndex((line) => ERROR.test(line));
  if (lines.length <= most || first < 0) return lines;
  const from = Math.min(first, lines.length - most);
  return lines.slice(from, Math.max(from + most, lines.findLastIndex((line) => ERROR.test(line)) + 1));
}
