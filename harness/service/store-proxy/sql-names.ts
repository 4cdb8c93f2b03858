/**
 * Finds the tables and functions that an SQL statement names. The input must be in lower case, without quotes and
 * literals.
 */

/** The names include their schema prefix, if the statement has one. */
export interface SqlNames {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The tables of `writes` that the statement searches for rows to update or delete. */
  readonly updates: readonly string[];
  readonly calls: readonly string[];
  /**
   * The names that `with` defines. They are also in `reads`, because a subquery can have the same name as the table
   * that it reads.
   */
  readonly subqueries: readonly string[];
}

type Use = "reads" | "writes";

/** The parser's state within one pair of parentheses. */
interface Level {
  /** Whether these parentheses contain a query. False in `extract(epoch from at)`, where `from` names no table. */
  isQuery: boolean;
  /** Inside a comma-separated list of tables: whether they are read or written. Otherwise null. */
  list: Use | null;
  /** If the next name is a table: whether it is read or written. Otherwise null. */
  next: Use | null;
}

/** Matches one SQL token. A schema prefix is limited to 64 characters, the longest possible name. */
const TOKEN = /(?:group|order) by\b|(?:[\p{L}\d_$][\p{L}\d_$-]{0,63}\.)*[\p{L}\d_$]+|::|\S/gu;
const NAME = /^[\p{L}\d_]/u;
const QUERY = /^(select|with|values|update|delete|merge)$/;
const MODIFIER = /^(only|lateral|ignore|low_priority|table)$/;
const LIST_END = /^(select|with|values|set|where|group by|order by|having|window|limit|for|returning|update|into)$/;
/** Words that can come before a parenthesis and are not functions. */
const KEYWORDS = new Set(
  (
    "all,and,any,array,as,between,by,case,check,conflict,distinct,else,end,except,filter,from,group,group by,having,ilike,in,index,insert," +
    "intersect,into,is,join,key,lateral,like,limit,materialized,not,offset,on,only,operator,or,order by,over,partition,returning,select," +
    "set,some,table,then,union,using,value,values,when,where,with"
  ).split(","),
);

export function sqlNames(text: string): SqlNames {
  const tokens = text.match(TOKEN) ?? [];
  const names: Record<keyof SqlNames, string[]> = { reads: [], writes: [], updates: [], calls: [], subqueries: [] };
  const outer: Level[] = [];
  let level: Level = { isQuery: false, list: null, next: null };
  for (const [at, token] of tokens.entries()) {
    const { next } = level;
    if (next !== null && MODIFIER.test(token)) continue;
    level.next = null;
    if (token === "(") {
      outer.push(level);
      level = { isQuery: false, list: next, next };
    } else if (token === ")") level = outer.pop() ?? level;
    else if (next !== null && NAME.test(token) && !QUERY.test(token)) {
      names[next === "reads" && tokens[at + 1] === "(" ? "calls" : next].push(token);
      if (next === "writes" && (tokens[at - 1] !== "into" || tokens[at - 2] === "merge")) names.updates.push(token);
    } else if (definesSubquery(tokens, at)) names.subqueries.push(token);
    else if (isCall(tokens, at, level)) names.calls.push(token);
    else followClause(tokens, at, level);
  }
  return names;
}

/** Recognises `claimed as (…)` and `claimed (key) as (…)`. */
function definesSubquery(tokens: readonly string[], at: number): boolean {
  if (!/^(with|recursive|,)$/.test(tokens[at - 1] ?? "")) return false;
  let end = tokens[at + 1] === "(" ? at + 2 : at;
  while (end > at && end < tokens.length && tokens[end] !== ")" && tokens[end] !== "(") end += 1;
  return tokens[end + 1] === "as" && /^(\(|not|materialized)$/.test(tokens[end + 2] ?? "");
}

function isCall(tokens: readonly string[], at: number, { list }: Level): boolean {
  const [before = "", token = ""] = [tokens[at - 1], tokens[at]];
  if (tokens[at + 1] !== "(" || !NAME.test(token) || KEYWORDS.has(token)) return false;
  // Exclude a type with its size, and an alias with its columns.
  return !/^(::|as|ordinality)$/.test(before) && !(list !== null && before === ")");
}

function followClause(tokens: readonly string[], at: number, level: Level): void {
  const token = tokens[at] ?? "";
  if (QUERY.test(token)) level.isQuery = true;
  if (LIST_END.test(token)) level.list = null;
  const opened = listOpenedBy(tokens, at, level);
  level.list = opened ?? level.list;
  if (token === "into") level.next = "writes";
  else if (opened !== null || token === ",") level.next = level.list;
}

function listOpenedBy(tokens: readonly string[], at: number, { isQuery, list }: Level): Use | null {
  const before = tokens[at - 1] ?? "";
  switch (tokens[at]) {
    case "from":
      if (before === "delete") return "writes";
      return isQuery && before !== "distinct" ? "reads" : null;
    case "join":
    case "straight_join":
      // A joined table gets the same use as the list before it, because `update a join b` can write both tables.
      return list ?? "reads";
    case "using":
      // After a join, `using` names columns and not tables.
      return isQuery && list !== "reads" ? "reads" : null;
    case "table":
      return "reads";
    case "update":
    case "truncate":
      return /^(for|key|do|then)$/.test(before) ? null : "writes";
    default:
      return null;
  }
}
