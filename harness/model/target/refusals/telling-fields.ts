/**
 * Finds the fields by which a service says no inside a 2xx. It compares successes with the responses to requests that did
 * nothing. `{"r":0,"d":{"id":7}}` and `{"r":4100,"m":"…"}` give the field `/r`, in which each value but 0 means no.
 *
 * A service that swallows an error also responds with a 2xx after doing nothing. That is a defect, so it must not be learned.
 */

import { grouped } from "../../../core/grouped.ts";
import { innerErrorOf } from "../inner-error.ts";
import type { Responded } from "../operation.ts";
import { filledIn, type Idle, isCode, isOk, isUsualYes, type RouteSample, wordingOf } from "./samples.ts";

export interface TellingField {
  readonly pointer: string;
  /** Its values in a success. Empty for an error member, which a success lacks. */
  readonly successes: readonly string[];
}

interface Witness extends Idle {
  readonly route: RouteSample;
}

const ACCEPTED = 202;
/** An envelope may have one code for errors, and a second one inside for refusals. */
const FIELDS_MAX = 2;

export function tellingFieldsOf(routes: readonly RouteSample[]): readonly TellingField[] {
  const all = routes.flatMap((route) => route.idle.map((one) => ({ ...one, route }))).filter(mayTell);
  const pointers = new Set(all.flatMap(({ response }) => [...filledIn(response).keys()]));
  const candidates = [...pointers].flatMap((pointer) => candidateAt(pointer, routes, all) ?? []);
  const found: TellingField[] = [];
  while (found.length < FIELDS_MAX) {
    const open = all.filter(({ response }) => !found.some((field) => saysNo(field, response)));
    const [best] = candidates
      .map((field) => ({ field, told: open.filter((one) => tells(field, one)) }))
      // Below an envelope that says yes, a field that only some responses have is a part of the result.
      .filter(({ field, told }) => isProven(field, told, routes) && (found.length === 0 || field.successes.length > 0))
      .sort((one, other) => rankOf(one.field) - rankOf(other.field) || other.told.length - one.told.length);
    if (best === undefined) break;
    found.push(best.field);
  }
  return found;
}

export function isNo({ successes }: TellingField, value: string | undefined): boolean {
  if (value === undefined || successes.includes(value)) return false;
  // A code that mirrors the HTTP status may be 201 at first, and 200 in a replay.
  return !(/^20[014]$/.test(value) && successes.some((one) => /^20\d$/.test(one)));
}

function saysNo(field: TellingField, response: Responded): boolean {
  return isNo(field, filledIn(response).get(field.pointer));
}

/** GraphQL defines its errors, and allows them beside a result. */
function mayTell({ cause, response }: Witness): boolean {
  const isGraphql = innerErrorOf(response) !== null && !filledIn(response).has("/jsonrpc");
  // These two may rightly show the object in another state.
  const mayShowObject = cause === "declined" || cause === "in-flight";
  return isOk(response) && response.status !== ACCEPTED && !isGraphql && !mayShowObject;
}

/** Returns undefined for a field that differs between two successes of a request, or that holds their result. */
function candidateAt(pointer: string, routes: readonly RouteSample[], all: readonly Witness[]) {
  const valueIn = (response: Responded) => filledIn(response).get(pointer);
  if (routes.some(({ successes }) => new Set(successes.map(valueIn)).size > 1)) return undefined;
  const byValue = grouped(routes, ({ successes: [first] }) => valueIn(first));
  const [usual, ...rare] = [...byValue].sort(([, one], [, other]) => other.length - one.length).map(([value]) => value);
  // The test may have sent a request that was refused, and wrote a row about that.
  const isRefusal = (value: string | undefined): boolean =>
    /^[45]\d\d$/.test(value ?? "") ||
    all.some((one) => valueIn(one.response) === value && valueIn(one.route.successes[0]) !== value);
  const replays = all.filter((one) => one.cause === "repeat" && keepsResult(one, all));
  const ofReplays = replays
    .map(({ response }) => valueIn(response))
    .filter((value) => !all.some((one) => !isDuplicate(one) && valueIn(one.response) === value));
  const successes = [...new Set([usual, ...rare.filter((one) => !isRefusal(one)), ...ofReplays])].flatMap(
    (one) => one ?? [],
  );
  const isWord = (value: string): boolean => isCode(value) || /^\p{L}{1,24}$/u.test(value);
  return successes.every(isWord) ? { pointer, successes } : undefined;
}

function isDuplicate({ cause }: Witness): boolean {
  return cause === "repeat" || cause === "mismatch";
}

/** Whether a response repeats the result of its success: the fields that no failed or invalid request gets. */
function keepsResult({ route, response }: Witness, all: readonly Witness[]): boolean {
  const others = all.filter((one) => !isDuplicate(one) && hasOtherFields(one));
  const result = [...filledIn(route.successes[0]).keys()].filter((pointer) =>
    others.every((one) => !filledIn(one.response).has(pointer)),
  );
  return result.length > 0 && result.every((pointer) => filledIn(response).has(pointer));
}

function hasOtherFields({ route, response }: Witness): boolean {
  const [usual, actual] = [filledIn(route.successes[0]), filledIn(response)];
  return usual.size !== actual.size || [...usual.keys()].some((pointer) => !actual.has(pointer));
}

function tells(field: TellingField, { route, response }: Witness): boolean {
  return saysNo(field, response) && !saysNo(field, route.successes[0]);
}

function isProven(field: TellingField, told: readonly Witness[], routes: readonly RouteSample[]): boolean {
  const valueIn = (response: Responded) => filledIn(response).get(field.pointer);
  const textOf = ({ response }: Idle): string => `${valueIn(response)} ${wordingOf(response)}`;
  const hasMore = (one: Witness): boolean => hasOtherFields(one) || hasOtherMessage(field, one);
  // A handler that takes each error for a duplicate responds to it as it does to a repeat.
  const clear = told.filter(
    (one) => !isDuplicate(one) && !one.route.idle.some((it) => it.cause === "repeat" && textOf(it) === textOf(one)),
  );
  const [failed, invalid] = [
    clear.filter(({ cause }) => cause === "failed"),
    clear.filter(({ cause }) => cause !== "failed"),
  ];
  if (clear.some((one) => hasMore(one) && !keepsYes(one))) return true;
  const isShared =
    routes.filter(({ successes }) => valueIn(successes[0]) !== undefined).length >= Math.min(2, routes.length);
  if (field.successes.length !== 1 || !isShared) return false;
  // Each route has this code, and it names causes, or it takes the place of the result.
  if (invalid.some((one) => failed.every((it) => textOf(it) !== textOf(one)) && (failed.length > 0 || hasMore(one))))
    return true;
  // With one route, a number that a duplicate changes may be a balance.
  if (routes.length < 2 && !field.successes.some(isUsualYes)) return false;
  return told.some((one) => hasMore(one) && !keepsYes(one) && /\d{3}$/.test(valueIn(one.response) ?? ""));
}

function hasOtherMessage(field: TellingField, { route, response }: Witness): boolean {
  const usual = filledIn(route.successes[0]);
  return [...filledIn(response)].some(
    ([pointer, value]) => pointer !== field.pointer && usual.get(pointer) !== value && /^\D+$|\p{L} \p{L}/u.test(value),
  );
}

/** Whether a response still claims a success, as `{"ok":true,"warning":"…"}` does. */
function keepsYes({ route, response }: Witness): boolean {
  const [usual, actual] = [filledIn(route.successes[0]), filledIn(response)];
  const claims = [...usual].filter(([pointer, value]) => isUsualYes(value) && actual.has(pointer));
  return (
    !usual.has("/jsonrpc") && claims.length > 0 && claims.every(([pointer, value]) => actual.get(pointer) === value)
  );
}

/**
 * A flag or a usual code is the surest sign, then another code, a word, and then a member that only refusals have.
 * A small number comes last, because it may be a duration. Outer fields come first.
 */
function rankOf({ pointer, successes }: TellingField): number {
  const [value = ""] = successes;
  const isFew = successes.length <= 2;
  const kinds = [
    /^(true|false|00+|20\d)$/.test(value),
    value === "0",
    isFew && /\d{4}$|^1$/.test(value),
    isFew && /\D/.test(value),
    value === "",
    true,
  ];
  return 10 * kinds.indexOf(true) + pointer.split("/").length;
}
