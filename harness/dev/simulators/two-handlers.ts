/**
 * Simulates two request handlers on a database with one row in each table. Transactions read committed rows, and keep
 * their locks until they commit.
 *
 * A `check` is a read that the handler's later writes depend on. Each write stores what the handler's earlier checks
 * saw. So a race shows in the final data if the other handler changes a row between a check and a write.
 */

export interface Statement {
  readonly verb: "read" | "check" | "lock" | "write" | "commit";
  readonly table: string;
  /** True if the statement reaches its table through a view, so that the SQL does not name the table. */
  readonly isHidden?: boolean;
}

export type Who = 0 | 1;
export type Pair = readonly [readonly Statement[], readonly Statement[]];
type Rows = Readonly<Record<string, readonly string[]>>;

interface Progress {
  readonly at: number;
  readonly seen: string;
  /** The rows that the handler has locked, including its uncommitted changes. */
  readonly locked: Rows;
}

export interface State {
  readonly handlers: readonly [Progress, Progress];
  readonly rows: Rows;
}

const NOT_BEGUN: Progress = { at: 0, seen: "", locked: {} };
export const START: State = { handlers: [NOT_BEGUN, NOT_BEGUN], rows: {} };

export const otherOf = (who: Who): Who => (who === 0 ? 1 : 0);

/** Runs a handler until it ends, waits for a lock, or comes to the statement `upTo`. */
export function advance(pair: Pair, state: State, who: Who, upTo = Infinity): State {
  const next = state.handlers[who].at < upTo && step(pair, state, who);
  return next ? advance(pair, next, who, upTo) : state;
}

/** Pauses one handler before a statement, and lets the other one run as far as it can. */
export function paused(pair: Pair, who: Who, index: number): State {
  return advance(pair, advance(pair, START, who, index), otherOf(who));
}

/** Runs both handlers alternately, until they end or deadlock. */
export function finish(pair: Pair, state: State, who: Who): State {
  const next = advance(pair, advance(pair, state, who), otherOf(who));
  return next === state ? state : finish(pair, next, who);
}

/** Whether both handlers have ended with rows that no serial execution gives, whichever handler runs first. */
export function isWrong(pair: Pair, { handlers, rows }: State): boolean {
  const textOf = (some: Rows): string => JSON.stringify(Object.entries(some).sort());
  const hasEnded = handlers.every(({ at }, who) => at === pair[who]?.length);
  return hasEnded && ([0, 1] as const).every((who) => textOf(finish(pair, START, who).rows) !== textOf(rows));
}

function step(pair: Pair, { handlers, rows }: State, who: Who): State | undefined {
  const [{ at, seen, locked }, other] = [handlers[who], handlers[otherOf(who)]];
  const { verb, table = "" } = pair[who][at] ?? {};
  const locks = verb === "lock" || verb === "write";
  if (verb === undefined || (locks && table in other.locked)) return undefined;
  const row = locked[table] ?? rows[table] ?? [];
  const changed = verb === "write" ? [...row, `${who}:${seen}`].sort() : row;
  const own = {
    at: at + 1,
    seen: verb === "check" ? `${seen}${row.length}` : seen,
    locked: verb === "commit" ? {} : { ...locked, ...(locks && { [table]: changed }) },
  };
  return { handlers: who === 0 ? [own, other] : [other, own], rows: verb === "commit" ? { ...rows, ...locked } : rows };
}
