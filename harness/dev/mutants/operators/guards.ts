/** Mutation operators that remove a store's safeguards: locks, constraints, transactions, and conditions. */
import {
  type Change,
  indentAt,
  matchesIn,
  type Operator,
  quoted,
  type Range,
  replaced,
  type Source,
  stringsOf,
  textOf,
  wholeOf,
} from "./source.ts";

const SQL_LOCK = /\bfor (?:no key )?update(?: skip locked| nowait)?/gi;
const CLIENT_LOCK = /, ["']NX["']|, nx=True|\bNX: true,?|\.(?:with|select)_for_update\([^)]*\)|\.forUpdate\(\)/g;
const KEY_OF_TABLE = /,\s*(?:primary key|unique) ?\(([^)]*)\)/gi;
const KEY_OF_COLUMN =
  /(?<=\w\)?)(?<!serial|identity|create) (?:primary key|unique)\b(?! ?\(| default| autoincrement)/gi;
const WHERE = /(?<=\bwhere\s)(?:(?!\s(?:returning|order by|limit|for update|where)\b)(?:[^"`()]|\([^()]*\)))+/gi;
const LUA_IF = /(?<=\bif\s).*(?=\sthen\b)/g;
const CONJUNCT = /(?<=^|\sand\s)(?:(?!\sand\s)(?:[^()]|\([^()]*\)))+/gi;

export const withoutLock: Operator = (source) => [
  ...[...inQueries(source, SQL_LOCK), ...matchesIn(source, wholeOf(source), CLIENT_LOCK)].map((lock) =>
    removal(source, lock),
  ),
  ...inQueries(source, /pg_advisory_xact_lock/g).map((lock) => removal(source, lock, "concat")),
];

export const withoutUnique: Operator = (source) => [
  ...[...inSchemas(source, KEY_OF_TABLE), ...inSchemas(source, KEY_OF_COLUMN)].map((key) => removal(source, key)),
  ...matchesIn(source, wholeOf(source), /,\s+unique=True|(?<=create )unique (?=index)/gi).map((key) =>
    removal(source, key),
  ),
];

export const withoutKeyColumn: Operator = (source) =>
  inSchemas(source, KEY_OF_TABLE).flatMap((key) => {
    const [list = ""] = key.groups;
    const columns = list.split(/,\s*/);
    return (columns.length > 1 ? columns : []).map((column): Change => {
      const shorter = textOf(source, key).replace(
        `(${list})`,
        `(${columns.filter((one) => one !== column).join(", ")})`,
      );
      return { does: `removes \`${column}\` from the key \`(${list})\``, edits: [replaced(key, shorter)] };
    });
  });

/** Removes a transaction. A transaction callback stays but commits first, so each later statement commits alone. */
export const withoutTransaction: Operator = (source) => {
  const each = (pattern: RegExp, rewrite: (old: string, name: string, indent: string) => string) =>
    matchesIn(source, wholeOf(source), pattern).map(
      (match): Change => ({
        does: `removes the transaction of ${quoted(source, match)}`,
        edits: [replaced(match, rewrite(textOf(source, match), match.groups[0] ?? "", indentAt(source, match.from)))],
      }),
    );
  return [
    ...each(/(["'])begin(?: immediate)?\1/gi, () => '"select 1"'),
    ...each(
      /\w*transaction\((?:\w+, )?async \((\w+)\) => \{/gi,
      (old, name) => `${old} await ${name}.query("commit");`,
    ),
    ...each(
      /BeginFunc\(.*func\((\w+) pgx\.Tx\) error \{/g,
      (old, name) => `${old} ${name}.Exec(context.Background(), "commit");`,
    ),
    ...each(/\b(?:db|session)\.flush\(\)/g, (old) => old.replace("flush", "commit")),
    ...each(/(?:async )?with [\w.]+\.(?:transaction|atomic)\(\):/g, () => "if True:"),
    ...each(
      /(?<= )with \w+\.connection\(\) as (\w+):/g,
      (old, name, indent) => `${old}\n${indent}    ${name}.autocommit = True`,
    ),
  ];
};

/** Disables a condition with `or true`, so that the statement still uses all its parameters. */
export const withoutCondition: Operator = (source) => {
  const ofSql = inQueries(source, WHERE).flatMap((where) => matchesIn(source, where, CONJUNCT));
  const ofLua = inQueries(source, LUA_IF).flatMap((test) => matchesIn(source, test, CONJUNCT));
  return [...ofSql, ...ofLua].flatMap((condition) => {
    const [text = ""] = textOf(source, condition).split(/ ?\$\{/);
    // Keep conditions on the row id. Without them even a single request is wrong, which is no idempotency bug.
    if (/^\s*id(::text)? =/.test(text) || !/[=<>(]| is /i.test(text)) return [];
    return removal(source, { from: condition.from, to: condition.from + text.length }, `(${text} or true)`);
  });
};

export function isSchema(source: Source, range: Range): boolean {
  return /create table/i.test(textOf(source, range));
}

function removal(source: Source, range: Range, text = ""): Change {
  return { does: `removes ${quoted(source, range)}`, edits: [replaced(range, text)] };
}

function inQueries(source: Source, pattern: RegExp) {
  const queries = stringsOf(source).filter((one) => !isSchema(source, one));
  return queries.flatMap(({ from, to }) => matchesIn(source, { from, to: to - 1 }, pattern));
}

function inSchemas(source: Source, pattern: RegExp) {
  return stringsOf(source).flatMap((one) => (isSchema(source, one) ? matchesIn(source, one, pattern) : []));
}
