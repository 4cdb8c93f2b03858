/** Injects one fault at the store proxy, into a chosen statement of the next request. */

import type { Injection } from "../../model/run/controls.ts";
import type { LearnedPlace, StatementFault } from "../../model/run/statement-fault.ts";
import type { HeldSession, Step } from "../store-proxy/held-session.ts";
import { type Decision, type Passing, type Position, shortName } from "../store-proxy/statement-watch.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import { until } from "../until.ts";
import { placeName } from "./statement-places.ts";

/** How long to wait for the statement, because the target may send it shortly after its response. */
const AFTER_RESPONSE_MS = 150;
/**
 * How long to wait for the database client to reconnect. Before that, the next request could fail without reaching its
 * own fault.
 */
const RECONNECT_MS = 250;
const LOOK_EVERY_MS = 10;

export class StatementStrike {
  readonly #fault: StatementFault;
  readonly #number: number;
  readonly #proxies: readonly StoreProxy[];
  #aim: { readonly owner: string; readonly place: LearnedPlace | undefined } | null = null;
  #passes = 0;
  #hit: { readonly words: string; readonly hasRecovered: () => boolean; readonly at: number } | null = null;

  /** `number` is the position of the statement among the operation's fault places, from 1. */
  constructor(fault: StatementFault, number: number, proxies: readonly StoreProxy[]) {
    this.#fault = fault;
    this.#number = number;
    this.#proxies = proxies;
    for (const proxy of proxies) proxy.joinsReplies = fault === "reply-lost";
  }

  /** Chooses the request to hit. Only the first call has an effect. */
  aimAt(owner: string, places: readonly LearnedPlace[]): void {
    this.#aim ??= { owner, place: places[this.#number - 1] };
  }

  /** Returns null if this is not the statement to hit. */
  decide(passing: Passing, position: Position): Decision | null {
    const { step, owner, name, replica } = passing;
    const place = this.#aim?.place;
    const isLoss = this.#fault === "reply-lost";
    if (this.#hit !== null || place === undefined || position !== (isLoss ? "after" : "before")) return null;
    const isForeign = owner === null ? place.needsOwner : owner !== this.#aim?.owner;
    if (isForeign || !step.faults?.length) return null;
    if (placeName({ name, statement: step.statement }) !== place.name) return null;
    this.#passes += 1;
    if (this.#passes < place.pass || !step.faults.includes(this.#fault)) return null;
    const known = new Set(this.#sessionsOf(replica, step));
    this.#hit = {
      words: `${wordsFor(passing)} in ${step.session.database}`,
      hasRecovered: () => !isLoss || this.#sessionsOf(replica, step).some((session) => !known.has(session)),
      at: performance.now(),
    };
    return this.#fault === "reply-lost" ? "cut" : this.#fault;
  }

  /** Removes the fault and reports whether it fired. Call this after the request's response. */
  async end(): Promise<Injection> {
    await until(() => this.#hit !== null, AFTER_RESPONSE_MS, LOOK_EVERY_MS);
    for (const proxy of this.#proxies) proxy.joinsReplies = false;
    if (this.#hit === null) return { hasFired: false };
    await until(this.#hit.hasRecovered, this.#hit.at + RECONNECT_MS - performance.now(), LOOK_EVERY_MS);
    return { hasFired: true, place: this.#hit.words };
  }

  #sessionsOf(replica: number, { session }: Step): readonly HeldSession[] {
    const all = [...(this.#proxies[replica]?.sessions ?? [])];
    return all.filter(({ database, isPreparing }) => database === session.database && !isPreparing);
  }
}

function wordsFor({ name, step: { statement } }: Passing): string {
  const [key] = statement.writes;
  if (!statement.namesKeys) return shortName(name);
  const verb = placeName({ name, statement });
  if (verb !== "eval" && verb !== "multi") return shortName(name);
  // Take the key from the statement's text, in which the values that differ between requests are masked.
  const shown = statement.text.split(/;? /)[verb === "eval" ? 3 : 2];
  return `${verb === "eval" ? "a script" : "a transaction"}${key === undefined || !shown ? "" : ` on \`${shown}\``}`;
}
