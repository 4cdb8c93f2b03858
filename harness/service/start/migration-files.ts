/** Distinguishes migrations from other files in their folder, for `init`, the SQL loader, and the check before a run. */
import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { savedText } from "../../core/file-encodings.ts";

export type TextOf = (path: string) => string;

/** A versioned migration or a baseline. */
export const FLYWAY_NAME = /^[VB]\d+([._]\d+)*__/;
/** Drizzle's journal, which lists the migrations in the folder above `meta/`. */
export const DRIZZLE_JOURNAL = "meta/_journal.json";
export const TERN_DOWN = "---- create above / drop below ----";
export const CREATED_TABLE = /create table (?:if not exists )?(?:\S+\.)?\W?(\w+)/g;

/** Tools reserve these names for files that undo a migration. */
const UNDO_NAME = /(^|\.)(down|undo|rollback)\.[a-z]+$|^U\d[\d._]*__/i;
const UNDO_WORD = /(?<![a-z])(down|undo|roll[_-]?back)(?![a-z])/gi;
const VERSION = /^(?:[a-z]+[_-])?[vb]?(\d+(?:[._-]\d+(?![a-z\d]))*)/i;
const TEARDOWN_NAME = /^[\d_-]*(drop|reset|rollback)([_-]?(all|tables|db|database|schema))*\./i;
const DROPS = /\b(drop\s+(table|schema|database)|truncate)\b/i;

export const byVersion = new Intl.Collator("en", { numeric: true }).compare;

/**
 * Whether the version is in the folder's name. Some tools put each migration in a numbered folder with a fixed file
 * name.
 */
export function hasOwnFolder(path: string): boolean {
  return /^\d/.test(basename(dirname(path))) && !VERSION.test(basename(path));
}

export function versionOf(path: string): string | undefined {
  return VERSION.exec(basename(hasOwnFolder(path) ? dirname(path) : path))?.[1]?.replaceAll(/\D/g, ".");
}

/** Whether the file has a version number, or is in a folder of migrations. */
export function isInSeries(path: string): boolean {
  return versionOf(path) !== undefined || /migrat/i.test(basename(dirname(path)));
}

/**
 * The folder of the series that `first` belongs to. Flyway reads subfolders as one series, but subfolders that repeat a
 * version are for different databases.
 */
export function folderOfSeries(first: string, paths: readonly string[]): string {
  if (hasOwnFolder(first) || /migrations\/[^/]+\/migration\.sql$/.test(first)) return dirname(dirname(first));
  const [, root] = /^(.*migrat[^/]*)\/.+\//i.exec(first) ?? [];
  if (root === undefined) return dirname(first);
  if (!FLYWAY_NAME.test(basename(first))) return /^\d/.test(basename(dirname(first))) ? root : dirname(first);
  const versions = paths.filter((path) => path.startsWith(`${root}/`) && /^V\d/.test(basename(path))).map(versionOf);
  return new Set(versions).size === versions.length ? root : dirname(first);
}

/** Whether a tool's name or comment declares the file a forward migration. */
export function hasUpMark(path: string, textOf: TextOf): boolean {
  const isNamed = FLYWAY_NAME.test(basename(path)) || /^R__|(^|\.)up\.[a-z]+$|^migration\.sql$/.test(basename(path));
  return (
    isNamed ||
    textOf(path).includes(TERN_DOWN) ||
    /^\s*--\s*(\+goose\s+|\+migrate\s+|migrate:)up\b/im.test(textOf(path))
  );
}

/**
 * Returns the kind of a file that a deployment does not apply, or undefined for a forward migration. A word in the name
 * is not enough: `002_allow_undo.sql` and `password_reset.sql` are applied.
 */
export function whyNotForward(path: string, textOf: TextOf, series: readonly string[]): string | undefined {
  if (UNDO_NAME.test(basename(path))) return "undo files";
  if (hasUpMark(path, textOf)) return undefined;
  if (hasForwardTwin(path, series)) return "undo files";
  const text = textOf(path);
  if (/(^|\/)quer/i.test(path) && !changesSchema(text)) return "files of queries";
  const isTeardown = TEARDOWN_NAME.test(basename(path)) && DROPS.test(text);
  return isTeardown || onlyRemoves(path, text) || resetsOthers(path, textOf, series) ? "cleanup scripts" : undefined;
}

/** A twin has the same version or name, and lacks a word such as `down`. */
function hasForwardTwin(path: string, series: readonly string[]): boolean {
  const wordsIn = (one: string): number => one.match(UNDO_WORD)?.length ?? 0;
  const stemOf = (one: string): string =>
    `${hasOwnFolder(one) ? "" : dirname(one).replace(UNDO_WORD, "up")}/${
      versionOf(one) ??
      basename(one)
        .replace(UNDO_WORD, "")
        .replaceAll(/(?<![a-z])up(?![a-z])|[._-]/gi, "")
    }`;
  return wordsIn(path) > 0 && series.some((other) => wordsIn(other) < wordsIn(path) && stemOf(other) === stemOf(path));
}

/** Whether a script such as `dev_reset.sql` removes things, and creates no table of its own. */
function resetsOthers(path: string, textOf: TextOf, series: readonly string[]): boolean {
  if (versionOf(path) !== undefined || !/drop|reset|roll[_-]?back|down\./i.test(basename(path))) return false;
  const tablesOf = (one: string) => [...textOf(one).toLowerCase().matchAll(CREATED_TABLE)].map(([, name]) => name);
  const known = series.filter((other) => other !== path).flatMap(tablesOf);
  return DROPS.test(textOf(path)) && tablesOf(path).every((name) => known.includes(name));
}

export function sqlTextAt(path: string): string {
  return savedText(readFileSync(path));
}

export function changesSchema(text: string): boolean {
  return /\b(create|alter|drop)/i.test(withoutComments(text).replaceAll(/\b(created|dropped)\w*/gi, ""));
}

/**
 * Whether the file is a cleanup script that only drops or deletes. Always false for a numbered migration, which may
 * drop a table on purpose.
 */
function onlyRemoves(path: string, text: string): boolean {
  const code = withoutComments(text);
  const removes = /\b(drop\s+(table|schema)|truncate|delete\s+from)\b/i.test(code);
  const isNumbered = /\d/.test(basename(path)) || hasOwnFolder(path);
  return removes && !isNumbered && !/\b(create|insert|replace|update|copy|add|rename)\b/i.test(code);
}

function withoutComments(text: string): string {
  return text.replaceAll(/--.*|\/\*[\s\S]*?\*\//g, "");
}
