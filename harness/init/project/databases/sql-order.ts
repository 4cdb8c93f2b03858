/** Sorts unnumbered SQL files, so that each comes after the files that create the tables it uses. */
import { basename } from "node:path";
import type { ProjectFiles } from "../../../detect/source/project-files.ts";

export const CREATED_TABLE = /create table (?:if not exists )?(?:\S+\.)?\W?(\w+)/g;
const USED_TABLE = /\b(?:references|alter table(?: if exists)?(?: only)?|into|on|from|join) (?:\w+\.)?\W?(\w+)/g;

export function inOrderOfNeed(paths: readonly string[], files: ProjectFiles): readonly string[] {
  if (paths.some((path) => /^v?\d/i.test(basename(path)))) return paths;
  const tablesIn = (path: string, pattern: RegExp): readonly string[] => {
    const text = files.text(path).toLowerCase().replaceAll(/--.*/g, "").replaceAll(/\s+/g, " ");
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
