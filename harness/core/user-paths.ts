/** The copy of `/home/a/shop` is `<temporary folder>/home/a/shop`. Messages and logs show the path that the user knows. */

/** The name of that temporary folder begins with it. */
export const COPY_PREFIX = "idemproof-copy-";

const COPY = new RegExp(`(?:/[\\w.@+-]+){0,30}/${COPY_PREFIX}\\w{6}(?=/)`, "g");

export function withUserPaths(text: string): string {
  return text.includes(COPY_PREFIX) ? text.replace(COPY, "") : text;
}

/** The temporary folder of the copy that this path lies in. Empty: it lies in none. */
export function copyBaseOf(path: string): string {
  return new RegExp(`^.*/${COPY_PREFIX}\\w{6}(?=/)`).exec(path)?.[0] ?? "";
}
