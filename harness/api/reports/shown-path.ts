/** Paths as the output shows them. */
import { relative, resolve, sep } from "node:path";

/**
 * Returns a relative path inside `directory`, and an absolute path outside it, because a chain of `../` is hard to
 * read.
 */
export function shownPath(path: string, directory = process.cwd()): string {
  const whole = resolve(directory, path);
  const inside = relative(directory, whole);
  return inside.split(sep)[0] === ".." ? whole : inside || ".";
}
