/**
 * Distinguishes migrations from other files in the same folder. `init` and the check before a run both use it, so that
 * they agree.
 */
import { basename, dirname } from "node:path";

/** The names of files that undo a migration. `grep -Ei` reads this pattern too. */
export const UNDO_NAME = "[._/-](down|undo|rollback)[.][a-z]+$|/U[0-9][0-9._]*__";
const VERSION = /^(?:[a-z]+[_-])?v?(\d+)/i;
const TEARDOWN_NAME = /^[\d_-]*(drop|reset)([_-]?(all|tables|db|database|schema))*\./i;

export const byVersion = new Intl.Collator("en", { numeric: true }).compare;

/**
 * Whether the version is in the folder's name. Some tools put each migration in a numbered folder with a fixed file
 * name.
 */
export function hasOwnFolder(path: string): boolean {
  return /^\d/.test(basename(dirname(path))) && !VERSION.test(basename(path));
}

export function versionOf(path: string): string | undefined {
  return VERSION.exec(basename(hasOwnFolder(path) ? dirname(path) : path))?.[1];
}

/** Whether the file has a version number, or is in a folder of migrations. */
export function isInSeries(path: string): boolean {
  return versionOf(path) !== undefined || /migrat/i.test(basename(dirname(path)));
}

/**
 * Whether the file is a forward migration that a deployment applies. `002_drop_index.sql` is one, and `99_reset.sql` is
 * not.
 */
export function isForward(path: string, text: string, series: readonly string[]): boolean {
  const hasTwin = series.some((other) => other !== path && versionOf(other) === versionOf(path));
  const isUndo =
    new RegExp(UNDO_NAME, "i").test(`/${path}`) || (hasTwin && /roll[_-]?back|\d[._-]down[._-]/i.test(path));
  const isTeardown = TEARDOWN_NAME.test(basename(path)) && /\b(drop\s+(table|schema|database)|truncate)\b/i.test(text);
  const isQuery = /(^|\/)quer/i.test(path) && !changesSchema(text);
  return !isUndo && !isTeardown && !isQuery && !onlyRemoves(path, text);
}

export function changesSchema(text: string): boolean {
  return /\b(create|alter|drop)/i.test(withoutComments(text).replaceAll(/\b(created|dropped)\w*/gi, ""));
}

/**
 * Whether the file is a cleanup script that only drops or deletes. Always false for a numbered migration, which may
 * drop a table on purpose.
 */
export function onlyRemoves(path: string, text: string): boolean {
  const code = withoutComments(text);
  const removes = /\b(drop\s+(table|schema)|truncate|delete\s+from)\b/i.test(code);
  const isNumbered = /\d/.test(basename(path)) || hasOwnFolder(path);
  return removes && !isNumbered && !/\b(create|insert|replace|update|copy|add|rename)\b/i.test(code);
}

function withoutComments(text: string): string {
  return text.replaceAll(/--.*|\/\*[\s\S]*?\*\//g, "");
}
