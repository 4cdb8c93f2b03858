/** Expands the wildcards `*`, `?`, and `[0-9]` in a path, as a shell does. */
import { existsSync, readdirSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { orElse } from "../../core/or-else.ts";

/** Returns the existing paths. The name of `directory` is taken literally. */
export function pathsMatching(directory: string, pattern: string): readonly string[] {
  return pattern
    .split("/")
    .reduce((paths, part) => paths.flatMap((path) => childrenOf(path, part)), [isAbsolute(pattern) ? "/" : directory])
    .filter((path) => existsSync(path));
}

function childrenOf(folder: string, pattern: string): string[] {
  if (!/[*?[]/.test(pattern)) return [join(folder, pattern)];
  const source = pattern.replaceAll(/\[[\w-]+\]|\W/g, (one) =>
    one.length > 1 ? one : one === "*" ? ".*" : one === "?" ? "." : `\\${one}`,
  );
  const names = orElse(() => readdirSync(folder).filter((name) => new RegExp(`^(?!\\.)${source}$`).test(name)), []);
  return names.map((name) => join(folder, name));
}
