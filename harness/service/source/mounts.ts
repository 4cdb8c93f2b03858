/** Finds the path prefix under which a project mounts a route. */
import type { ProjectFiles, SourceFile } from "./project-files.ts";

export const PATH = "[\"'`](/[^\"'`\\s]*)[\"'`]";
/** Limits the recursion, because files may mount each other. Real routers are not nested deeper. */
const LEVELS_MAX = 4;
const PREFIXES_MAX = 4;

/** The prefix under which another file mounts this file's routes. */
export function mountOf(files: ProjectFiles, { path, text }: SourceFile, level = 0): string {
  const module = path.replace(/(\/index)?\.\w+$/, "");
  const above = (holder: SourceFile): string =>
    holder.path === path || level === LEVELS_MAX ? "" : mountOf(files, holder, level + 1);
  if (path.endsWith(".py")) {
    const name = module.split("/").slice(-2).join("/").replaceAll(/\W/g, ".");
    const found = files.find(
      new RegExp(`^\\W*path\\(\\s*["']([^"']*)["'],\\s*include\\(\\(?["'][\\w.]*\\b${name}["']`),
    );
    return /prefix\s*=\s*["']([\w/-]+)/.exec(text)?.[1] ?? (found ? `${above(found)}/${found.match[1]}` : "");
  }
  // Fastify's autoload plugin uses the file's folder as the route prefix.
  if (/\bfastify\.post\b/.test(text) && files.find(/autoload/i)) return /routes(\/.*)\//.exec(path)?.[1] ?? "";
  if (!/Router\(|fastify|Hono\(|function \w*\((app|server)\b/i.test(text)) return "";
  const file = `["'][./\\w@-]*/${module.replace(/.*\//, "").replaceAll(/\W/g, ".")}(?:/index)?(?:\\.[cm]?[jt]s)?["']`;
  const imported = files.find(new RegExp(`\\b(\\w+)\\s*\\}?\\s*(?:from |=\\s*require\\()${file}`));
  const name = imported?.match[1] ?? `require\\(${file}`;
  const found = files.find(
    new RegExp(`\\.(?:use|route)\\(\\s*${PATH}.*\\b${name}|register\\(${name}.*prefix:\\s*${PATH}`),
  );
  return found ? `${above(found)}${found.match[1] ?? found.match[2]}` : "";
}

/**
 * Finds a Go route's prefix from Gin, Echo, or Fiber groups, gorilla subrouters, or chi `Route` blocks. `before` is the
 * code up to `.POST(`.
 */
export function groupOf(before: string): string {
  const [, receiver] = /(\w+)$/.exec(before.slice(-100)) ?? [];
  const made = new RegExp(`\\b${receiver} :?= (\\w+)\\.(?:Group|PathPrefix)\\("([^"]*)"`, "g");
  const group = [...before.matchAll(made)].at(-1);
  if (group !== undefined) return `${groupOf(`${before.slice(0, group.index)}${group[1]}`)}/${group[2]}`;
  let prefix = "";
  let depth = Number.POSITIVE_INFINITY;
  for (const line of before.split("\n").reverse()) {
    const indent = line.search(/\S/);
    if (indent < 0 || indent >= depth) continue;
    depth = indent;
    prefix = `${/\.Route\("([^"]*)"/.exec(line)?.[1] ?? ""}${prefix}`;
  }
  return prefix;
}

/** The API prefixes that appear in the code, followed by common prefixes such as `api/v1`. */
export function usualPrefixes({ sources }: ProjectFiles): readonly string[] {
  const named = sources.flatMap(({ text }) => text.match(/(?<=["'`]\/?)(api(\/v\d+)?|v\d+)(?=\/?["'`])/g) ?? []);
  return [...new Set(["", ...[...new Set(named)].slice(0, PREFIXES_MAX), "api", "api/v1", "v1"])];
}
