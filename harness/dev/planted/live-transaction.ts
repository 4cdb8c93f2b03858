/**
 * Tracks the transactions of one PostgreSQL session from its responses, and reports committed writes to the `Planter`.
 */
import type { Group } from "../../service/stores/postgres/group.ts";
import { BodyReader, type Message } from "../../service/stores/postgres/messages.ts";
import { PostgresResponse } from "../../service/stores/postgres/response.ts";
import type { SqlStatement } from "../../service/stores/postgres/statements.ts";
import { type Fate, isSamePlace, type LivePlace, type SeenOperation } from "./live-plant.ts";
import type { Planter } from "./live-planter.ts";

const VERBS: Readonly<Record<string, LivePlace["verb"]>> = {
  InsertStmt: "insert",
  UpdateStmt: "update",
  DeleteStmt: "delete",
};
/** The message types that end a statement: CommandComplete, PortalSuspended, EmptyQueryResponse, and ErrorResponse. */
const RESULTS = ["C", "s", "I", "E"];

interface Expected {
  readonly group: Group;
  readonly sent: SqlStatement;
  readonly fate: Fate;
}

interface Written {
  readonly group: Group;
  readonly place: LivePlace;
  fate: Fate;
}

export class Transaction {
  /** The transaction status from the last ReadyForQuery message, or null until the login is complete. */
  state: string | null = null;
  readonly #planter: Planter;
  /** The responses that are still pending, in order. Null stands for a ReadyForQuery message. */
  readonly #expected: (Expected | null)[] = [];
  readonly #operations = new Set<SeenOperation>();
  readonly #written: Written[] = [];
  /** How many writes came before each savepoint. */
  readonly #savepoints: number[] = [];
  #hasFailed = false;
  #hasFlushed = false;

  constructor(planter: Planter) {
    this.#planter = planter;
  }

  /** Whether no statement is in progress, so that the planter can send its own statements. */
  get isQuiet(): boolean {
    return this.#expected.length === 0 && !this.#hasFlushed && (this.state === "I" || this.state === "T");
  }

  /** The operations whose marker or key has appeared in this transaction's statements. */
  get operations(): readonly SeenOperation[] {
    return [...this.#operations];
  }

  get places(): readonly LivePlace[] {
    return this.#written.map(({ place }) => place);
  }

  name({ parameters }: Group): void {
    for (const operation of this.#planter.operationsIn(parameters)) this.#operations.add(operation);
  }

  expect(group: Group, fate: Fate = "kept"): void {
    const { statements, end } = group;
    this.#expected.push(...statements.map((sent) => ({ group, sent, fate })));
    if (end === "H") this.#hasFlushed ||= statements.length > 0;
    else this.#expected.push(null);
  }

  undo(): void {
    for (const one of this.#written) one.fate = "undone";
  }

  see(one: Message): void {
    if (one.type === "Z") this.#ready(new BodyReader(one).byte());
    if (one.type === "E") this.#hasFailed = true;
    const [next] = this.#expected;
    if (!RESULTS.includes(one.type) || !next) return;
    this.#expected.shift();
    this.#executed(next, resultOf([one]));
  }

  #executed({ group, sent, fate }: Expected, result: string): void {
    const { kind, writes } = sent.statement;
    if (result === "SAVEPOINT") this.#savepoints.push(this.#written.length);
    if (result === "RELEASE") this.#savepoints.pop();
    if (result === "ROLLBACK") this.#written.splice(kind === "none" ? (this.#savepoints.at(-1) ?? 0) : 0);
    for (const place of placesOf(sent)) {
      if (hasFoundRow(sent, result) && this.#operations.size > 0) this.#planter.noteChance("hidden-row", place);
      if (fate === "hidden") this.#planter.note(this.#operations, place, fate);
      // Count a batch of writes to one table only once, because its size does not show how often a single operation
      // wrote.
      const isCounted = this.#written.some((one) => one.group === group && isSamePlace(one.place, place));
      if (writes.length > 0 && hasRows(result) && fate !== "hidden" && !isCounted)
        this.#written.push({ group, place, fate });
    }
  }

  #ready(state: string): void {
    const wasInBlock = this.state === "T";
    this.state = state;
    this.#expected.splice(0, this.#expected.indexOf(null) + 1);
    if (state === "I") this.#end(wasInBlock);
    this.#hasFailed = false;
    this.#hasFlushed = false;
  }

  #end(wasInBlock: boolean): void {
    for (const { group, place, fate } of this.#written.splice(0)) {
      if (this.#hasFailed || this.#operations.size === 0) continue;
      const named = this.#planter.operationsIn(group.parameters);
      this.#planter.note(named.length > 0 ? named : this.#operations, place, fate);
      if (group.statements.length === 1) this.#planter.noteChance("dropped-write", place);
      if (wasInBlock) this.#planter.noteChance("rolled-back-commit", place);
    }
    this.#operations.clear();
    this.#savepoints.length = 0;
  }
}

export function placesOf({ type, statement: { reads, writes } }: SqlStatement): readonly LivePlace[] {
  if (writes.length > 0) return writes.map((name) => ({ verb: (writes.length === 1 && VERBS[type]) || "write", name }));
  return type === "SelectStmt" ? reads.slice(0, 1).map((name) => ({ verb: "select", name })) : [];
}

/** Returns the result of a statement as text, such as `INSERT 0 1` or `error 23505: …`. */
export function resultOf(messages: readonly Message[]): string {
  const response = new PostgresResponse({});
  for (const one of messages) response.add(one);
  return response.result.result;
}

export function hasRows(result: string): boolean {
  return /^[A-Z]+ (0 )?[1-9]\d*$/.test(result);
}

/**
 * An insert that conflicts with an existing key also counts as finding a row. Inserts with `returning` are excluded,
 * because their result row cannot be faked.
 */
export function hasFoundRow({ type, statement: { text, writes } }: SqlStatement, result: string): boolean {
  if (writes.length === 0) return type === "SelectStmt" && hasRows(result);
  return type === "InsertStmt" && !/\breturning\b/.test(text) && /^(INSERT 0 0$|error 23505)/.test(result);
}
