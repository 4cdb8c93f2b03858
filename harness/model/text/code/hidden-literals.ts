/**
 * Hides the literals and comments of quoted code. No name or format reveals every secret, so a literal is hidden unless
 * its form or its place shows that it is part of the program: SQL, a route, the name of a field, or a status.
 */
import { REDACTED } from "../../target/secrets.ts";
import { type Literal, literalsIn, type Span } from "./literals.ts";
import { SQL, type Syntax } from "./syntaxes.ts";

/** Whether the reader sees this text elsewhere, such as the name of a table. Showing it again reveals nothing. */
type IsPublic = (text: string) => boolean;

interface Cut extends Span {
  readonly standIn: string;
}

/** A shorter text is no secret. */
const SHORT_CHARACTERS_MAX = 3;
const BEFORE_CHARACTERS = 60;
const STATEMENT =
  /^[\s(]*(select\s[\s\S]*(\bfrom\b|\()|select \d|(insert|replace|merge)( or \w+| ignore)?\s+into\s|update\s+\S+(\s+\S+){0,2}\s+set\b|delete\s+from\s|with\s+(recursive\s+)?\w+(\s*\([^)]*\))?\s+as\b|call\s+[\w.]+\(|(create|alter|drop|lock|truncate)(\s+\w+){0,2}\s+(table|index|view|trigger|sequence)\b|(savepoint|pragma) \w+( ?= ?\w+)?;?$|(begin|start|set) (transaction|isolation|immediate|exclusive|deferred)\b)/i;
const CLAUSE =
  /^[\s,()]*((values|where|and|or|set|on conflict|on duplicate|(\w+ )?join|limit)\b[\s(][\s\S]*[=?$%:)]|(from|returning|order by|group by|for|on conflict do|do) [\w\s,.*]+$)/i;
/** Matches a condition that a query builder takes, such as `id = ?`. */
const CONDITION = /^[\w.]+ ([<>=!]+|in|[+-]) \(?(\?|[$:@]\w+|%s)/i;
const PROSE = /(^|\s)the\s/i;
/** Matches what stands between two pieces of one statement. */
const JOINED = /^[\s+.\\]*$/;
/** Matches the code before the name of a field, a header, a variable, or a module. */
const BEFORE_NAME =
  /([\w)\]]\[|\?\.\[|\b(get|has|header|[gs]etHeader|getenv|lookupEnv|env|config|require|import|pathValue|param|query)\(|\b(from|import)|\.set\()\s*$/i;
const NAME = /^[@./]*[a-z_]+([-./:][a-z_]+)*$/i;
/** Matches the code before one of a few fixed values. */
const BEFORE_CHOICE =
  /(status|state|type|kind|method|currency|event|isolation(_?level)?)(["'\]\s]*([:=!]+|\(|in \()|["'],)\s*$/i;
const CHOICE = /^([a-z]+([_. /-][a-z]+){0,2}|[A-Z]+([_ ][A-Z]+){0,2})$/;
const USUAL =
  /^(begin|commit|rollback|post|patch|delete|pending|processing|paid|done|failed|created|completed|confirmed|cancell?ed|refunded|succeeded|active|open|utf-?8|base64|sha\d+|bearer|basic|authorization|content-type|(x-)?idempotency-key|application\/json|\d+ ?(second|minute|hour|day)s?)$/i;
const ADDRESS = /^([a-z][\w+]*:\/\/)(?:([^/]*)@)?([\w.-]*(?::\d*)?)(?=[/?#]|$)/i;
const ROUTE_WORD = /^([a-z]{1,14}|[:{<][\w:]+[}>]?)$/;
/** Matches a number that is too long and too uneven for an amount, and a list of bytes. */
const NUMBERS =
  /(?<![\w.$])(?:(?:(?:0x[\da-f]{1,2}|-?\d{1,3}),\s*){5,}(?:0x[\da-f]{1,2}|-?\d{1,3})|0x[\da-f_]{7,}|\d[\d_]{5,}(?<!000))(?![\d_])/gi;

/** Returns the code of `shown`, line for line. The rest of `code` only tells where its literals start and end. */
export function withoutLiterals(
  code: string,
  syntax: Syntax,
  isPublic: IsPublic,
  shown: Span = { from: 0, to: code.length },
): string {
  let clean = "";
  let at = shown.from;
  for (const { from, to, standIn } of cutsIn(code, syntax, isPublic, shown)) {
    const [first, last] = [Math.max(from, at), Math.min(to, shown.to)];
    if (first >= last) continue;
    clean += code.slice(at, first) + code.slice(first, last).replace(/\S(.*\S)?/g, standIn);
    at = last;
  }
  return (clean + code.slice(at, shown.to)).replace(NUMBERS, (numbers) => numbers.replace(/\S.*/g, REDACTED));
}

function cutsIn(code: string, syntax: Syntax, isPublic: IsPublic, shown: Span): readonly Cut[] {
  const cuts: Cut[] = [];
  /** The end of the latest SQL literal, if another literal may continue it. */
  let sqlEnd: number | undefined;
  for (const literal of literalsIn(code, syntax, shown.to)) {
    const text = contentOf(code, literal);
    const isContinued = sqlEnd !== undefined && sqlEnd <= literal.from && JOINED.test(code.slice(sqlEnd, literal.from));
    const isSql = literal.kind === "text" && syntax !== SQL && (isContinued || looksLikeSql(text));
    sqlEnd = isSql && text.split("'").length % 2 === 1 ? literal.to : undefined;
    if (literal.to <= shown.from) continue;
    cuts.push(...(isSql ? inSql(text, literal, isPublic) : inLiteral(code, literal, isPublic)));
  }
  return cuts.sort((one, other) => one.from - other.from);
}

/** The literal's content at its original length, with `?` for each character of the code that it holds. */
function contentOf(code: string, { parts }: Literal): string {
  return parts
    .map(({ from, to }, index) => "?".repeat(from - (parts[index - 1]?.to ?? from)) + code.slice(from, to))
    .join("");
}

function looksLikeSql(text: string): boolean {
  const start = text.replace(/^(\s*--.*\n|\s*\\n)+/, "").slice(0, 2000);
  return (
    [STATEMENT, CLAUSE, CONDITION].some((form) => form.test(start)) && !PROSE.test(start.replace(/'[^']*'|--.*/g, ""))
  );
}

/** A statement stays, but has literals and comments of its own. */
function inSql(text: string, { parts }: Literal, isPublic: IsPublic): readonly Cut[] {
  const offset = parts[0]?.from ?? 0;
  // An escaped quote of the program is a plain quote in the statement, and `$$` quotes as well.
  const statement = text.replace(/\\(["'])/g, " $1").replaceAll("$$", " '");
  return cutsIn(statement, SQL, isPublic, { from: 0, to: text.length }).map((cut) => ({
    ...cut,
    from: cut.from + offset,
    to: cut.to + offset,
  }));
}

function inLiteral(code: string, { kind, from, parts }: Literal, isPublic: IsPublic): readonly Cut[] {
  if (kind === "comment") return parts.map((part) => ({ ...part, standIn: "…" }));
  const before = code.slice(Math.max(0, from - BEFORE_CHARACTERS), from);
  return parts.flatMap((part) => {
    const text = code.slice(part.from, part.to);
    const isName = BEFORE_NAME.test(before) && NAME.test(text);
    if (isName || (BEFORE_CHOICE.test(before) && CHOICE.test(text)) || isPlain(text, isPublic)) return [];
    const spans = ADDRESS.test(text) || /^([A-Z]{3,6} )?\/\S*$/.test(text) ? inAddress(text, isPublic) : null;
    return (spans ?? [{ from: 0, to: text.length }]).map(({ from, to }) => ({
      from: part.from + from,
      to: part.from + to,
      standIn: REDACTED,
    }));
  });
}

function isPlain(text: string, isPublic: IsPublic): boolean {
  const word = text.replace(/^[\s:/,.?_-]+|[\s:/,.?_;=-]+$/g, "");
  return word.length <= SHORT_CHARACTERS_MAX || USUAL.test(word) || isPublic(word);
}

/** Keeps the host of a URL and the words of a route. A URL's path may be a credential, as in a chat webhook. */
function inAddress(text: string, isPublic: IsPublic): readonly Span[] {
  const [origin = "", scheme = "", user = ""] = ADDRESS.exec(text) ?? [];
  const pathAt = origin === "" ? text.indexOf("/") : origin.length;
  const pieces = [...text.slice(pathAt).matchAll(/[?#][\s\S]+|[^/?#]+/g)];
  const hidden = pieces.filter(([piece]) => !isPlain(piece, isPublic) && !(origin === "" && ROUTE_WORD.test(piece)));
  return [
    { from: scheme.length, to: scheme.length + user.length },
    ...hidden.map(({ 0: piece, index }) => ({ from: pathAt + index, to: pathAt + index + piece.length })),
  ];
}
