/**
 * Gives a play a fresh customer and fresh objects, for a service that caches them in memory. A restore cannot reset such
 * a cache. So each token and random id that the service has issued gets a new alias, in the rows and in the requests.
 * The service then misses its cache, and reads the restored rows. All other code sees only the recorded values.
 */

import { hash } from "node:crypto";
import { scrambled } from "../../../core/scrambled.ts";
import { replyOf } from "../../../http/actions/action.ts";
import { offersIn } from "../../../http/actions/offers.ts";
import type { StoreState, TableState } from "../../../model/run/store-state.ts";
import type { HttpRequest, Outcome, Responded } from "../../../model/target/operation.ts";
import { isOpaqueId } from "../../../model/text/ids.ts";
import { type Checkpoint, holds } from "../state/checkpoint.ts";
import { renamedStates } from "../state/renamed-rows.ts";
import { type Rename, renamedOutcome, renamedRequest, renaming, textOf } from "./renaming.ts";

const RANDOM_CHARACTERS_MIN = 20;
const CHANGED_CHARACTERS = 12;
/** A service may store only the hash of a token. */
const FORMS = [(text: string) => text, (text: string) => hash("sha256", text, "hex")];

/** `customers`: the values that requests send in headers, such as tokens. `objects`: also all other issued ids. */
export const ALIAS_LEVELS = ["customers", "objects"] as const;
export type AliasLevel = (typeof ALIAS_LEVELS)[number];

export interface Exchange {
  readonly request: HttpRequest;
  readonly response: Responded;
  readonly before: Checkpoint;
  readonly settled: Checkpoint;
}

export class Aliases {
  /** The highest level that has made a request work again. */
  needed: AliasLevel | undefined;
  readonly #first: Checkpoint;
  readonly #issued = new Map<string, AliasLevel>();
  /** The responses that have not been searched yet. Most runs never need that. */
  readonly #unread: Exchange[] = [];
  #current:
    | { readonly outward: Rename; readonly inward: Rename; readonly read: WeakMap<TableState, TableState> }
    | undefined;

  constructor(first: Checkpoint) {
    this.#first = first;
  }

  learn(exchange: Exchange): void {
    this.#unread.push(exchange);
  }

  noteHelp(level: AliasLevel | undefined): void {
    if (this.needed !== "objects") this.needed = level ?? this.needed;
  }

  /** The levels that could help this request, because they give further values an alias. */
  levelsFor(request: HttpRequest): readonly AliasLevel[] {
    const text = textOf(request);
    const isUsed = ([value, level]: readonly [string, AliasLevel]) => (text.includes(value) ? level : []);
    const levels = [...this.#values].flatMap(isUsed);
    return ALIAS_LEVELS.filter((level) => levels.includes(level));
  }

  /** Draws new aliases for the values that the checkpoint holds. Without a level, ends their use. */
  renew(checkpoint: Checkpoint, level: AliasLevel | undefined): void {
    const values = [...(level ? this.#values : [])]
      .flatMap(([value, least]) => (level === "objects" || least === level ? value : []))
      .filter((value) => FORMS.some((form) => holds(checkpoint, form(value))));
    const pairs = values.flatMap((value) => {
      const alias = aliasOf(value);
      return FORMS.map((form) => [form(value), form(alias)] as const);
    });
    const [outward, inward] = [renaming(pairs), renaming(pairs.map(([value, alias]) => [alias, value]))];
    this.#current = pairs.length > 0 ? { outward, inward, read: new WeakMap() } : undefined;
  }

  toStores(states: readonly StoreState[]): readonly StoreState[] {
    return this.#current ? renamedStates(states, this.#first, this.#current.outward) : states;
  }

  fromStores(states: readonly StoreState[]): readonly StoreState[] {
    return this.#current ? renamedStates(states, this.#first, this.#current.inward, this.#current.read) : states;
  }

  toService(request: HttpRequest): HttpRequest {
    return this.#current ? renamedRequest(request, this.#current.outward) : request;
  }

  fromService(outcome: Outcome): Outcome {
    return this.#current ? renamedOutcome(outcome, this.#current.inward) : outcome;
  }

  get #values(): ReadonlyMap<string, AliasLevel> {
    for (const { request, response, before, settled } of this.#unread.splice(0)) {
      const [sent, headers] = [textOf(request), String(Object.values(request.headers))];
      for (const value of this.#issued.keys()) if (headers.includes(value)) this.#issued.set(value, "customers");
      const isNew = (value: string) => FORMS.some((form) => holds(settled, form(value)) && !holds(before, form(value)));
      for (const { value } of offersIn(replyOf(response)))
        if (isOpaqueId(value, RANDOM_CHARACTERS_MIN) && !sent.includes(value) && isNew(value))
          this.#issued.set(value, "objects");
    }
    return this.#issued;
  }
}

/** Keeps the format, and the start, by which rows may be sorted. */
function aliasOf(value: string): string {
  return value.slice(0, -CHANGED_CHARACTERS) + scrambled(value.slice(-CHANGED_CHARACTERS));
}
