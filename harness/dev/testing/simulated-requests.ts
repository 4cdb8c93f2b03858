/**
 * Simulates two requests against a database with table locks and snapshots. A test chooses each step, as the scheduler
 * does.
 */

import type { Side } from "../../model/run/interleaving.ts";
import { accessOf } from "../../service/store-proxy/access.ts";
import { EMPTY_CATALOGUE } from "../../service/store-proxy/catalogue.ts";
import type { Step } from "../../service/store-proxy/held-session.ts";
import { afterResult, type MadeMove, type Move, nameOf } from "../../service/store-proxy/move.ts";
import { COMMIT, readStatement } from "../../service/store-proxy/statement.ts";

export interface Query {
  readonly isWrite: boolean;
  /** A claim is a write that changes the table only if it is empty, and reports whether it did. */
  readonly isClaim?: boolean;
  /** Whether a failed claim still locks the table. This applies only if it is the only query of its transaction. */
  readonly keepsLock?: boolean;
  readonly table: string;
  /** `empty` sends the query only if the request has read no written value yet. `written` sends it only if it has. */
  readonly when: "always" | "empty" | "written";
}

export interface Transaction {
  readonly queries: readonly Query[];
  readonly hasSnapshot: boolean;
}

/**
 * The database work of one request, as a list of stages. Stages run in sequence. The transactions within a stage run in
 * parallel.
 */
export type Program = readonly (readonly Transaction[])[];

interface Session {
  readonly side: Side;
  readonly id: string;
  readonly left: Query[];
  readonly hasSnapshot: boolean;
  readonly written: Map<string, string>;
  snapshot: ReadonlyMap<string, string> | null;
  hasSeenWrite: boolean;
}

/** A statement that is waiting to run. `query` is null for a commit. */
export type Pending = Move & { readonly session: Session; readonly query: Query | null };

export class SimulatedRequests {
  readonly moves: (MadeMove & { readonly woken: Move[] })[] = [];
  /** The steps that can run next, in order of arrival. */
  ready: Pending[] = [];
  readonly #programs: readonly [Program, Program];
  readonly #requests = [0, 1].map(() => ({ stage: -1, open: 0, hasSeenWrite: false }));
  readonly #tables = new Map<string, string>();
  readonly #owners = new Map<string, Session>();
  readonly #blocked: Pending[] = [];
  readonly #results: string[] = [];
  #arrivals = 0;

  constructor(programs: readonly [Program, Program]) {
    this.#programs = programs;
    for (const side of [0, 1] as const) this.#nextStage(side);
  }

  /** Serializes the results of all reads and the contents of all tables, so that tests can compare interleavings. */
  get outcome(): string {
    return JSON.stringify([this.#results.toSorted(), [...this.#tables].sort()]);
  }

  make(move: Pending): void {
    this.ready = this.ready.filter((one) => one !== move);
    this.moves.push({ ...move, woken: [], polling: null });
    const { session, query } = move;
    if (query === null) this.#commit(session);
    else {
      if (session.hasSnapshot) session.snapshot ??= new Map(this.#tables);
      if (!this.#canRun(move)) this.#blocked.push(move);
      else if (query.isWrite && query.isClaim && query.keepsLock && this.#isAloneAndLoses(move)) {
        this.#owners.set(query.table, session);
        this.#results.push(`${session.id} 0 nothing`);
        this.#hold(session, null, { statement: COMMIT, publishes: [query.table] }, { unlocks: move.arrival });
      } else {
        const { isRead, isEmpty } = this.#run(session, query);
        this.moves.push(...this.moves.splice(-1).map((made) => afterResult(made, isRead && query.isWrite, isEmpty)));
      }
    }
  }

  #isAloneAndLoses({ session, query }: Pending): boolean {
    return session.left.length + session.written.size === 0 && this.#tables.has(query?.table ?? "");
  }

  #canRun({ session, query }: Pending): boolean {
    return !query?.isWrite || (this.#owners.get(query.table) ?? session) === session;
  }

  #run(session: Session, { isWrite, isClaim, table }: Query) {
    const value =
      session.written.get(table) ?? (isWrite ? this.#tables : (session.snapshot ?? this.#tables)).get(table);
    const isRead = !isWrite || (isClaim === true && value !== undefined);
    const isEmpty = isRead && (isWrite || value === undefined);
    if (!isRead) {
      this.#owners.set(table, session);
      session.written.set(table, `${value ?? ""} ${session.id}`);
    } else {
      this.#results.push(`${session.id} ${session.left.length} ${isEmpty ? "nothing" : value}`);
      session.hasSeenWrite ||= value !== undefined;
    }
    this.#sendNext(session);
    return { isRead, isEmpty };
  }

  #commit(session: Session): void {
    for (const [table, value] of session.written) this.#tables.set(table, value);
    for (const [table, owner] of this.#owners) if (owner === session) this.#owners.delete(table);
    this.#end(session);
    for (const move of [...this.#blocked]) {
      if (move.query === null || !this.#canRun(move)) continue;
      this.#blocked.splice(this.#blocked.indexOf(move), 1);
      this.moves.at(-1)?.woken.push(move);
      this.#run(move.session, move.query);
    }
  }

  #sendNext(session: Session): void {
    let query = session.left.shift();
    while (query?.when === (session.hasSeenWrite ? "empty" : "written")) query = session.left.shift();
    if (query !== undefined) {
      const statement = readStatement(
        query.isWrite ? `update ${query.table} set x = 1` : `select x from ${query.table}`,
      );
      const snapshot = session.hasSnapshot && session.snapshot === null ? "taken" : undefined;
      this.#hold(session, query, { statement, publishes: [], snapshot });
    } else if (session.written.size === 0) this.#end(session);
    else this.#hold(session, null, { statement: COMMIT, publishes: [...session.written.keys()] });
  }

  #hold(
    session: Session,
    query: Query | null,
    step: Pick<Step, "statement" | "publishes" | "snapshot">,
    more: Pick<Move, "unlocks"> = {},
  ): void {
    const access = accessOf(step, EMPTY_CATALOGUE);
    this.#arrivals += 1;
    this.ready.push({
      ...{ session, query, access, footprint: access, side: session.side, name: nameOf(step), text: session.id },
      ...more,
      ...{ writes: step.statement.writes, arrival: this.#arrivals, since: this.moves.length },
    });
  }

  #end({ side, hasSeenWrite }: Session): void {
    const request = this.#requests[side];
    if (request === undefined) return;
    request.hasSeenWrite ||= hasSeenWrite;
    request.open -= 1;
    if (request.open === 0) this.#nextStage(side);
  }

  #nextStage(side: Side): void {
    const request = this.#requests[side];
    if (request === undefined) return;
    request.stage += 1;
    const { stage, hasSeenWrite } = request;
    const transactions = this.#programs[side][stage] ?? [];
    request.open = transactions.length;
    for (const [index, { queries, hasSnapshot }] of transactions.entries()) {
      const id = `${side}.${stage}.${index}`;
      this.#sendNext({ side, id, left: [...queries], hasSnapshot, written: new Map(), snapshot: null, hasSeenWrite });
    }
  }
}
