/** The state of a mock for checkpoints: a table for each route, and a row for each call that took effect. */
import { parseJson } from "../../core/json.ts";
import type { Fields } from "../../model/client/request-fields.ts";
import { type Route, siteOf } from "../../model/run/outbound.ts";
import type { GuessedReply, RestorableStore, Row, StoreState, TableState } from "../../model/run/store-state.ts";
import { tableOf, withRows } from "../../model/run/table-state.ts";
import type { KeyPlace } from "../../model/target/target-dependencies.ts";
import type { Incoming } from "../processor/processor-server.ts";
import { type Saveable, savedTogether } from "../processor/saveable.ts";
import { SavedMap } from "../processor/saved-map.ts";
import type { ForwardedCalls } from "./forwarded-calls.ts";
import { withSeededIds } from "./id-source.ts";
import type { Handler } from "./preset.ts";
import type { SeenCall } from "./seen-call.ts";

interface Effect {
  /** The seed of the effect's ids, so that a replay gets the same ids. */
  readonly seed: string;
  readonly digest: string;
}

type Notes = Required<
  Pick<StoreState, "guesses" | "mergedCalls" | "mergedFields" | "droppedCalls" | "mismatchedCalls">
>;

interface Hidden {
  readonly notes: Notes;
  readonly counts: ReadonlyMap<string, number>;
  readonly parts: unknown;
}

export class ExecutedCalls implements RestorableStore {
  /** Set only if calls are forwarded to the user's own mock. */
  readonly forwarded: ForwardedCalls | undefined;
  readonly #parts: Saveable;
  #tables: StoreState["tables"] = new Map();
  /**
   * How many calls have generated ids. It is counted per route, so that calls to one route do not change the ids of
   * another.
   */
  #counts = new Map<string, number>();
  /** The effects by route and key, for keys that the mock does not deduplicate itself. */
  readonly #byKey = new SavedMap<Effect>();
  /** The last PUT or DELETE of each URL. */
  readonly #byUrl = new SavedMap<Effect>();
  #notes: Notes = {
    guesses: [],
    mergedCalls: [],
    mergedFields: {},
    droppedCalls: [],
    mismatchedCalls: [],
  };

  /** `parts` hold the mock's other state. */
  constructor(parts: readonly (Saveable | undefined)[], forwarded?: ForwardedCalls) {
    this.#parts = savedTogether([this.#byKey, this.#byUrl, forwarded, ...parts]);
    this.forwarded = forwarded;
  }

  async read(): Promise<StoreState> {
    const notes = this.#notes;
    const hidden: Hidden = { notes, counts: new Map(this.#counts), parts: this.#parts.save() };
    return {
      tables: this.#tables,
      counters: new Map(),
      hidden,
      ...notes,
      ...(this.forwarded && { doubts: this.forwarded.doubts }),
    };
  }

  async write({ tables, hidden }: StoreState): Promise<void> {
    const { notes, counts, parts } = hidden as Hidden;
    this.#tables = tables;
    this.#notes = notes;
    this.#counts = new Map(counts);
    this.#parts.restore(parts);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#tables = new Map();
    this.forwarded?.[Symbol.dispose]();
  }

  noteGuess(guess: GuessedReply & Route): void {
    this.#notes = { ...this.#notes, guesses: [...this.#notes.guesses, guess] };
  }

  noteDropped(call: SeenCall): void {
    this.#notes = { ...this.#notes, droppedCalls: [...this.#notes.droppedCalls, siteOf(call)] };
  }

  noteMismatch(call: SeenCall): void {
    this.#notes = { ...this.#notes, mismatchedCalls: [...this.#notes.mismatchedCalls, siteOf(call)] };
  }

  /** Wraps a handler, so that its ids are deterministic and a row is added as soon as the call takes effect. */
  recording(handler: Handler, call: SeenCall, row: CallRow): Handler {
    const undeclaredKey = call.undeclaredKey ?? (call.eventIdField && call.digest);
    const key = undeclaredKey ?? (handler.isForwarded ? call.key : null);
    const keyed = key === null || call.noun === null ? null : `${call.route} ${key}`;
    const earlier = (): Effect | undefined => {
      const last = this.#byUrl.get(row.url);
      return this.#byKey.get(keyed ?? "") ?? (last?.digest === call.digest ? last : undefined);
    };
    const execute: Handler["execute"] = async (lookup) => {
      const [first, count] = [earlier(), this.#counts.get(call.route) ?? 0];
      const effect = first ?? { seed: `${siteOf(call)} ${count}`, digest: call.digest };
      const { value, hasIds } = withSeededIds(effect.seed, () => handler.execute(lookup));
      if (hasIds && first === undefined) this.#counts.set(call.route, count + 1);
      const executed = value instanceof Promise ? await value : value;
      if (executed.result !== "executed" || call.noun === null) return executed;
      const isSameWrite = this.#byUrl.get(row.url)?.digest === call.digest;
      if (earlier() !== undefined && undeclaredKey !== undefined && !isSameWrite) this.#noteMerged(call);
      if (earlier() !== undefined) return executed;
      if (keyed !== null) this.#byKey.set(keyed, effect);
      if (/^(PUT|DELETE) /.test(call.route)) this.#byUrl.set(row.url, effect);
      this.#add(call, row);
      return executed;
    };
    return { ...handler, execute };
  }

  #noteMerged(call: SeenCall): void {
    const mergedFields = {
      ...this.#notes.mergedFields,
      ...(call.eventIdField && { [siteOf(call)]: call.eventIdField }),
    };
    this.#notes = { ...this.#notes, mergedCalls: [...this.#notes.mergedCalls, siteOf(call)], mergedFields };
  }

  #add(call: SeenCall, row: Row): void {
    const before: TableState = this.#tables.get(siteOf(call)) ?? { ...tableOf([], []), dependency: call.dependency };
    const table = withRows(before, [], [row]);
    this.#tables = new Map(this.#tables).set(siteOf(call), table);
  }
}

type CallRow = Readonly<Record<"url" | "body", string>>;

/**
 * The row for a call, without the provider key. The body is a flat JSON object, such as
 * `{"amount":5,"metadata.order":"7"}`.
 */
export function callRow({ path, query }: Incoming, fields: Fields, place: KeyPlace | null): CallRow {
  const key: { readonly header?: string; readonly body?: string; readonly query?: string } = place ?? {};
  const parameters = new URLSearchParams(query);
  if (key.query !== undefined) parameters.delete(key.query);
  parameters.sort();
  const members = [...fields]
    .filter(([pointer]) => pointer !== key.body)
    .map(([pointer, text]) => {
      // Wrap the text in an array if it is not one JSON value, because a form field can have several values.
      const value = parseJson(text) === undefined ? `[${text}]` : text;
      return `${JSON.stringify(pointer.slice(1).replaceAll("/", ".") || "text")}:${value}`;
    });
  return { url: parameters.size === 0 ? path : `${path}?${parameters}`, body: `{${members.sort()}}` };
}
