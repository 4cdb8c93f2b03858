/** Sorts unnumbered SQL files, so that each comes after the files that create the tables it uses. */
import { CREATED_TABLE, type TextOf, versionOf } from "./migration-files.ts";

const USED_TABLE = /\b(?:references|alter table(?: if exists)?(?: only)?|into|on|from|join) (?:\w+\.)?\W?(\w+)/g;

export function inOrderOfNeed(paths: readonly string[], textOf: TextOf): readonly string[] {
  if (paths.some((path) => versionOf(path) !== undefined)) return paths;
  const tablesIn = (path: string, pattern: RegExp): readonly string[] => {
    const text = textOf(path).toLowerCase().replaceAll(/--.*/g, "").replaceAll(/\s+/g, " ");
    return [...text.matchAll(pattern)].map(([, name = ""]) => name);
  };
  const created = new Map(paths.map((path) => [path, tablesIn(path, CREATED_TABLE)]));
  const [seen, ordered] = [new Set<string>(), [] as string[]];
  const add = (path: string): void => {
    if (seen.has(path)) return;
    seen.add(path);
    const needed = tablesIn(path, USED_TABLE).filter((table) => !created.get(path)?.includes(table));
    for (const other of paths) if (needed.some((table) => created.get(other)?.includes(table))) add(other);
    ordered.push(path);
  };
  for (const path of paths) add(path);
  return ordered;
}
