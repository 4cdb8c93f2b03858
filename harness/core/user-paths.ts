/**
 * Maps paths in the temporary copy of a project back to the user's paths, for messages and logs. The copy of
 * `/home/a/shop` is `<temporary folder>/home/a/shop`.
 */

/** The prefix of the temporary folder's name. */
export const COPY_PREFIX = "idemproof-copy-";

const COPY = new RegExp(`(?:/[\\w.@+-]+){0,30}/${COPY_PREFIX}\\w{6}(?=/)`, "g");

export function withUserPaths(text: string): string {
  return text.includes(COPY_PREFIX) ? text.replace(COPY, "") : text;
}

/** The temporary folder of the copy that contains `path`, or "" if `path` is not in a copy. */
export function copyBaseOf(path: string): string {
  return new RegExp(`^.*/${COPY_PREFIX}\\w{6}(?=/)`).exec(path)?.[0] ?? "";
}
