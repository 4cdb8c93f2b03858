/**
 * What a statement does, read from its text: which tables it reads and writes, and whether it locks. Two statements of
 * which neither feels the other need not be tried in both orders. When in doubt, a statement touches everything.
 */

export type StatementKind = "read" | "write" | "begin" | "commit" | "rollback" | "none";

export interface Statement {
  /** The text with its literals, spaces, and quotes made equal, for people and for comparing. */
  readonly text: string;
  /** `none`: no decision. It changes nothing that another request can see, such as a setting or a pool's check. */
  readonly kind: StatementKind;
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** It calls a function or uses words whose effect the text does not show. */
  readonly touchesAll: boolean;
  /** It takes a lock that another statement can wait for: a write, `for update`, an advisory lock. */
  readonly locks: boolean;
}

export const NOTHING: Statement = { text: "", kind: "none", reads: [], writes: [], touchesAll: false, locks: false };
export const COMMIT: Statement = { ...NOTHING, text: "commit", kind: "commit" };

/** Words that change a session or look at the catalogue. */
const SETTINGS = /^(set|show|reset|discard|deallocate|listen|unlisten|prepare|close)\b/;
const BEGIN = /^(begin|start transaction)\b/;
const COMMITS = /^(commit|end)\b/;
const ROLLBACK = /^(rollback|abort)\b(?!.*\bto\b)/;
/** Marks inside a transaction. They publish nothing. */
const SAVEPOINT = /^(savepoint|release|rollback\b.*\bto)\b/;

/** Functions that use nothing but their arguments, their session, and the clock. Any other may do anything. */
const PLAIN_FUNCTIONS = new Set(
  (
    "abs array_agg avg bool_and bool_or cardinality cast ceil clock_timestamp coalesce concat count current_setting date date_trunc " +
    "encode exists extract floor gen_random_uuid greatest interval json_agg json_build_object jsonb_build_object jsonb_agg least length " +
    "lower ltrim make_interval max md5 min now nullif numeric octet_length random replace round row row_number row_to_json rtrim set_config sha256 " +
    "string_agg substr substring sum timestamptz timezone to_char to_json to_jsonb to_timestamp trim trunc unnest upper uuid_generate_v4 values varchar char"
  ).split(" "),
);
/** Words that stand before a parenthesis and are no functions. */
const KEYWORDS = new Set(
  (
    "all and any as between by case check conflict distinct else end except filter from group having in insert intersect into is join " +
    "key lateral limit materialized not on only or order over partition returning select set some table then union using when where with"
  ).split(" "),
);

/** Statements are few and sent often. */
const known = new Map<string, Statement>();
const KNOWN_MAX = 2_000;

export function readStatement(sql: string): Statement {
  const before = known.get(sql);
  if (before !== undefined) return before;
  const statement = read(sql);
  if (known.size >= KNOWN_MAX) known.clear();
  known.set(sql, statement);
  return statement;
}

function read(sql: string): Statement {
  const text = plainText(sql);
  const nothing = { ...NOTHING, text };
  if (text === "" || SETTINGS.test(text) || SAVEPOINT.test(text) || isCheck(text)) return { ...nothing, kind: "none" };
  if (BEGIN.test(text)) return { ...nothing, kind: "begin" };
  if (COMMITS.test(text)) return { ...nothing, kind: "commit" };
  if (ROLLBACK.test(text)) return { ...nothing, kind: "rollback" };
  const writes = namesAfter(
    text,
    /\b(?:insert into|update(?! of)(?: only)?|delete from(?: only)?|merge into|truncate(?: table)?)\s+/g,
  ).filter((name) => !["nowait", "skip", "set"].includes(name));
  const reads = namesAfter(text, /\b(?:from|join|using)\s+(?:only\s+)?(?:lateral\s+)?/g);
  const isQuery = /^(select|with|insert|update|delete|merge|values|table)\b/.test(text);
  const touchesAll = !isQuery || callsUnknownFunction(text);
  const locks = writes.length > 0 || touchesAll || /\bfor (no key )?(update|share)\b|\bfor key share\b/.test(text);
  return { text, kind: writes.length > 0 || touchesAll || locks ? "write" : "read", reads, writes, touchesAll, locks };
}

/** A pool's check of its connection, or a look at the catalogue. `select 1 … from keys` is a real question. */
function isCheck(text: string): boolean {
  if (/^select\b/.test(text) && !/\bfrom\b/.test(text)) return !callsUnknownFunction(text);
  return /\b(pg_catalog|information_schema)\b/.test(text) && !/\b(insert|update|delete)\b/.test(text);
}

function callsUnknownFunction(text: string): boolean {
  for (const [, name = ""] of text.matchAll(/\b([a-z_][a-z0-9_.]*)\s*\(/g)) {
    if (PLAIN_FUNCTIONS.has(name.replace(/^pg_catalog\./, "")) || KEYWORDS.has(name)) continue;
    if (!isTableOrColumnList(text, name)) return true;
  }
  return false;
}

/** `insert into keys (key, …)`, and `with claimed (key) as (…)`. */
function isTableOrColumnList(text: string, name: string): boolean {
  const escaped = name.replaceAll(".", "\\.");
  return new RegExp(`\\b(into|with|,|as)\\s+(only\\s+)?${escaped}\\s*\\(`).test(text);
}

function namesAfter(text: string, before: RegExp): readonly string[] {
  const names = new Set<string>();
  for (const match of text.matchAll(before)) {
    const name = /^[a-z0-9_.$]+/.exec(text.slice(match.index + match[0].length))?.[0];
    if (name !== undefined) names.add(name.replace(/^public\./, ""));
  }
  return [...names];
}

/** Names in quotes, texts of three kinds, and comments. Each may contain what looks like another one. */
const QUOTED =
  /"[^"]*"|\be'(?:[^'\\]|\\[\s\S]|'')*'|'(?:[^']|'')*'|\$([a-z_]*)\$[\s\S]*?\$\1\$|--[^\n]*|\/\*[\s\S]*?\*\//gi;

/** The same SQL with `?` for each text. Some clients write values into the SQL. */
export function withoutTexts(sql: string): string {
  return sql.replace(QUOTED, (part) => {
    if (part.startsWith('"')) return part.slice(1, -1);
    return part.startsWith("--") || part.startsWith("/*") ? " " : "?";
  });
}

/** `"public"."Keys"` and `public.keys`, 'a' and 'b', one space and a line break: equal statements read equally. */
function plainText(sql: string): string {
  return withoutTexts(sql)
    .toLowerCase()
    .replace(/\bs\d+_x\d+\b/g, "savepoint_name")
    .replace(/(?<![\w$.])-?\d+(?:\.\d+)?\b/g, "?")
    .replace(/\s+/g, " ")
    .replace(/\s*;\s*$/, "")
    .trim();
}

/** Can the order of these two decide anything? */
export function depends(one: Statement, other: Statement): boolean {
  if (one.kind === "none" || other.kind === "none" || one.kind === "begin" || other.kind === "begin") return false;
  if (one.touchesAll || other.touchesAll) return true;
  // A commit publishes what was written before it, and a plain read may see it or not; see `publishes`.
  return shares(one.writes, other.writes) || (one.locks && other.locks && shares(touched(one), touched(other)));
}

/** What a commit publishes or a rollback gives back is felt by whatever touches the same tables. */
export function publishes(written: readonly string[], other: Statement): boolean {
  return other.touchesAll || shares(written, touched(other));
}

/** The tables that it changes or locks until its transaction ends. `*`: any table. */
export function lockedBy(statement: Statement): readonly string[] {
  return [...(statement.locks ? touched(statement) : []), ...(statement.touchesAll ? ["*"] : [])];
}

export function isEnd({ kind }: Statement): boolean {
  return kind === "commit" || kind === "rollback";
}

function touched({ reads, writes }: Statement): readonly string[] {
  return [...reads, ...writes];
}

function shares(some: readonly string[], others: readonly string[]): boolean {
  return some.some((name) => others.includes(name));
}
