/**
 * Splits a route whose requests run different handlers, so that `/json?func=save` becomes `POST /json save`. It uses
 * only the recorded statements and calls, so the names do not depend on the language or the command.
 */

import { grouped } from "../../core/grouped.ts";
import { plainRoute } from "../../model/target/journeys.ts";
import { changedRows, holds } from "../play/state/checkpoint.ts";
import { EVENT_ROUTE, onceEvidenceOf } from "./once-evidence.ts";
import type { Exchanged } from "./record-test.ts";
import { isName, namespacedMutationIn, type Selector, selectorsIn } from "./selectors.ts";

/** If at least this many handlers all write the same table, that table counts as a log that they share. */
const SHARING_MIN = 3;

export interface RoutedRequest
  extends Pick<Exchanged, "request" | "outcome" | "before" | "settled" | "steps" | "pathTokens"> {
  readonly route: string;
}

interface Use extends Selector {
  readonly exchange: RoutedRequest;
  readonly merged: string;
  /** The route's new name if `word` turns out to select a handler, such as `POST /json save` for the word `save`. */
  readonly split: string;
  /**
   * A grouping key. Only requests with the same key are compared to see whether they run different handlers.
   * `/json?func=save` and `/json?func=load` get the same key.
   */
  readonly choice: string;
}

interface Work {
  readonly statements: readonly string[];
  /** The statements and calls that write. `written` has their tables and routes. */
  readonly writes: readonly string[];
  readonly written: readonly string[];
  readonly touched: readonly string[];
}

/** The routes that the user's files name, in the form of `plainRoute`. */
interface SavedNames {
  /** These routes are never split. */
  readonly kept: readonly string[];
  /**
   * The routes whose repeat may run again. The user allowed that for one handler, so after a split only the first
   * handler that writes keeps the route's name.
   */
  readonly allowed: readonly string[];
}

/** Returns the route name of each request. */
export function handlerRoutesOf(all: readonly RoutedRequest[], names: SavedNames): readonly string[] {
  const routes = new Map(all.map((one) => [one, one.route]));
  const selectors = all.flatMap((exchange) => possibleSelectorsOf(exchange).map((one) => ({ ...one, exchange })));
  const inOrder = selectors.toSorted((one, other) => rankOf(one) - rankOf(other));
  for (const ofSlot of grouped(inOrder, ({ slot }) => slot).values()) {
    const uses = ofSlot.map((one) => useOf(one, one.exchange, routes.get(one.exchange) ?? ""));
    for (const rivals of grouped(uses, ({ choice }) => choice).values())
      for (const { exchange, split } of usesToSplit(rivals, names)) routes.set(exchange, split);
  }
  return [...routes.values()];
}

function possibleSelectorsOf(exchange: RoutedRequest): readonly Selector[] {
  const { request, route, pathTokens } = exchange;
  const [, path = "", operation] = route.split(" ");
  if (operation !== undefined) return namespacedMutationIn(request);
  const isOfEvent = isEvent(exchange);
  return selectorsIn(request).filter(({ slot, word, hint, isInQuery }) => {
    if (typeof slot === "string") return !isOfEvent || isInQuery;
    const isSecret = pathTokens.includes(word) || pathTokens.includes(encodeURI(word));
    return !isSecret && (hint !== undefined || path.split("/")[slot] === ":id");
  });
}

/**
 * A webhook route is not split by event type.
 * Events of all types share one set of ids, and the trials that change their order of arrival need them in one route.
 */
function isEvent(exchange: RoutedRequest): boolean {
  return EVENT_ROUTE.test(exchange.route) || onceEvidenceOf(exchange, exchange.route).onceBy === "event";
}

/**
 * Ranks the parts of a request by how likely they select the handler: first path segments, then fields whose name or
 * value suggests a handler, then the query, then other fields.
 * Without this order, the route could be named after a field that differs between the handlers only by chance.
 */
function rankOf({ slot, hint, isInQuery }: Selector): number {
  return typeof slot === "number" ? 0 : hint ? 1 : isInQuery ? 2 : 3;
}

function useOf(selector: Selector, exchange: RoutedRequest, merged: string): Use {
  const { slot, word, hint } = selector;
  const withWord = (text: string): string =>
    typeof slot === "string"
      ? `${merged} ${text}`
      : merged.replace(/(?<= )\S+/, (path) => path.split("/").with(slot, text).join("/"));
  // If the field's name suggests that it selects a handler, as `action` does, compare requests of all HTTP methods.
  // Otherwise compare only requests with the same method, because the method alone may explain different statements.
  const choice = hint === "slot" ? merged.replace(/\S+/, "") : withWord(":id");
  return { ...selector, exchange, merged, split: withWord(word), choice };
}

function usesToSplit(uses: readonly Use[], { kept, allowed }: SavedNames): readonly Use[] {
  const open = uses.filter(({ word, merged, split }) => isName(word) && merged !== split);
  const names = [...kept, ...allowed];
  const saved = open.filter(({ split }) => names.some((name) => `${name} `.startsWith(`${plainRoute(split)} `)));
  const isMerged = saved.length === 0 && open.some(({ merged }) => kept.includes(plainRoute(merged)));
  if (open.length === 0 || isMerged) return [];
  const accepted = uses.filter(({ exchange: { outcome } }) => outcome?.kind === "responded" && outcome.status < 400);
  const isAnswered = (use: Use): boolean =>
    allowed.includes(plainRoute(use.merged)) &&
    !saved.includes(use) &&
    use.word === accepted.find((one) => one.merged === use.merged && workOf([one], []).written.length > 0)?.word;
  if (selectsHandlers(accepted))
    return open.filter((use) => accepted.some(({ word }) => word === use.word) && !isAnswered(use));
  // The requests seem to run the same handler, so split the route only where the user's files already use the split
  // name. Even then, a path segment must look like a handler's name (`hint`). Any other segment in those files may be
  // an object's name, and `namesOf` already matches such names.
  return saved.filter(({ slot, hint }) => typeof slot === "string" || hint);
}

/**
 * Whether words such as `save` and `load` in `/json?func=…` select different handlers. If no name suggests that, two
 * words must each cause a write that the other does not. Words in a body or a path must also share no statement on the
 * tables that they write, because shared statements suggest two branches of one handler.
 */
function selectsHandlers(uses: readonly Use[]): boolean {
  const isUsualSlot = uses.every(({ hint }) => hint === "slot");
  const isInQuery = uses.every((one) => one.isInQuery);
  if (!(isUsualSlot || isInQuery || uses.every(({ word }) => isName(word)))) return false;
  const named = uses.filter(({ word }) => isUsualSlot || isName(word));
  const byWord = [...grouped(named, ({ word }) => word).values()];
  if (byWord.length < 2) return false;
  const words = isUsualSlot ? [] : byWord.map(([{ word }]) => word).sort((one, other) => other.length - one.length);
  const works = byWord.map((same) => workOf(same, words));
  const hasPair = (differs: (one: Work, other: Work) => boolean): boolean =>
    works.some((one) => works.some((other) => differs(one, other) && differs(other, one)));
  const hasOwn = (part: keyof Work) => (one: Work, other: Work) =>
    one[part].some((name) => !other[part].includes(name));
  const storedCount = (when: "before" | "settled"): number =>
    byWord.filter(([{ word, exchange }]) => [word, word.toLowerCase()].some((one) => holds(exchange[when], `"${one}"`)))
      .length;
  const areAlike = new Set(works.map(({ statements }) => String(statements.toSorted()))).size === 1;
  const isNoData = (): boolean => hasPair(hasOwn("written")) || !byWord.every(isData);
  if (isUsualSlot) return !areAlike && isNoData();
  if (typeof uses[0]?.slot === "string" && uses.every(({ exchange }) => isEvent(exchange))) return false;
  // If the database already held a word before its request, it names a user or an object, not a handler.
  const isAddress = isInQuery && byWord.length - storedCount("before") > 1;
  if (isAddress && hasPair(hasOwn("writes")) && isNoData()) return true;
  if (!hasPair(hasOwn("statements")) || storedCount("before") > 0) return false;
  const areFunctions = byWord.filter(([{ hint }]) => hint).length > 1;
  if (areFunctions && storedCount("settled") === 0) return true;
  const isLog = (place: string): boolean =>
    areFunctions && works.length >= SHARING_MIN && works.every(({ written }) => written.includes(place));
  return hasPair((one, other) => {
    const places = one.written.filter((place) => !isLog(place));
    const isShared = (text: string) =>
      other.statements.includes(text) && places.some((at) => text.startsWith(`${at} `));
    return places.some((place) => !other.touched.includes(place)) && !one.statements.some(isShared);
  });
}

/** Whether the service stores the word as data, such as `up` from a vote with `action=up`. */
function isData(uses: readonly Use[]): boolean {
  return uses.some(({ word, exchange }) => holds(exchange.settled, `"${word}"`));
}

/**
 * Lists the statements of the requests, and the tables that they use. It removes `words` from the names of both,
 * because a word may name a tenant. `acme.orders` and `globex.orders` must not look like the work of two handlers.
 * The table `refunds` keeps its name beside the word `refund`.
 */
function workOf(uses: readonly Use[], words: readonly string[]): Work {
  const steps = uses.flatMap(({ exchange }) => stepsOf(exchange));
  const without = (name: string, word: string): string =>
    [`${word}.`, `${word}_`, `${word}:`, `${word}/`, `${word}-`, `_${word}`, `:${word}`].reduce(
      (rest, part) => rest.replaceAll(part.toLowerCase(), ""),
      name,
    );
  const plain = (names: readonly string[]): readonly string[] =>
    [...new Set(names)].map((name) => words.reduce(without, name.toLowerCase()));
  return {
    statements: plain(steps.map(({ place, text }) => `${place} ${text}`)),
    writes: plain(steps.flatMap(({ place, text, isWrite }) => (isWrite ? `${place} ${text}` : []))),
    written: plain(steps.flatMap(({ place, isWrite }) => (isWrite ? place : []))),
    touched: plain(steps.flatMap(({ place, tables }) => [place, ...tables])),
  };
}

/**
 * Lists a request's statements and calls. If no proxy saw a write, as with SQLite, the changed rows count as writes.
 */
function stepsOf({ steps, before, settled }: RoutedRequest) {
  const own = steps.filter(({ at }) => !at.isLate && at.kind !== "commit");
  const rows = steps.some(({ at }) => at.kind === "write") ? [] : changedRows(before, settled);
  return [
    ...own.map(({ at: { place, kind, statement }, tables }) => ({
      place,
      tables,
      text: statement?.name,
      isWrite: kind === "write" || kind === "call",
    })),
    ...rows.map(({ place, before: was, after: is }) => {
      const text =
        was && is ? String(Object.keys(is).filter((name) => is[name] !== was[name])) : is ? "insert" : "delete";
      return { place, tables: [], text, isWrite: true };
    }),
  ];
}
