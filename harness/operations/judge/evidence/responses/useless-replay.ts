/**
 * Finds a replay from which a client cannot learn its result. No contract is needed for that. A replay may have another
 * status, show a newer state, or say only that the request is a duplicate.
 */

import { isContainer, parseJson } from "../../../../core/json.ts";
import type { History, KeyGroup } from "../../../../model/run/history.ts";
import { valuesIn, wholeText } from "../../../../model/run/response-values.ts";
import { isRejected, isSuccess, isTurnedAway, type RecordedResponse } from "../../../../model/run/responses.ts";
import { excerpt, sameBody } from "../../../../model/target/operation.ts";
import { PRICE } from "../../../../model/text/amounts.ts";
import { isAfter } from "../keys/key-group.ts";
import { bodyDifference, type Difference } from "./response-difference.ts";
import { comparableSuccesses, echoesIn, idsIn } from "./result-ids.ts";

export interface UselessReplay extends Difference {
  readonly first: RecordedResponse;
  readonly replay: RecordedResponse;
}

const JSON_TYPE = /json/i;

export function uselessReplay(history: History, group: KeyGroup): UselessReplay | null {
  return spoiledResult(history, group) ?? lostResult(history, group) ?? refusalAsSuccess(history, group);
}

/** Finds a replay with the first status that has lost a result outside JSON: a `Location`, a text, or bytes. */
function lostResult(history: History, group: KeyGroup): UselessReplay | null {
  const [first, ...later] = comparableSuccesses(history, group);
  if (first === undefined) return null;
  for (const replay of later.filter(({ outcome }) => outcome.status === first.outcome.status)) {
    const found =
      lostLocation(history, first, replay) ??
      (hasLostBody(first, replay) ? bodyDifference(first.outcome.body, replay.outcome.body) : null);
    if (found) return { ...found, first, replay };
  }
  return null;
}

/** A client can do without the header if the body names the object. */
function lostLocation(history: History, first: RecordedResponse, replay: RecordedResponse): Difference | null {
  const header = "location";
  const expected = first.outcome.headers[header];
  if (expected === undefined || header in replay.outcome.headers) return null;
  const id = expected.split("/").findLast(Boolean) ?? "";
  const namesObject = (one: RecordedResponse): boolean =>
    one.outcome.body.text.includes(id) || idsIn(one, history.contract).size > 0;
  if (namesObject(first) || namesObject(replay)) return null;
  return { kind: "missing-header", header, what: `header ${header}`, expected, actual: "no such header" };
}

/** A text without a digit, such as `OK`, is no result. Bytes that were stored as UTF-8 read the same, but have grown. */
function hasLostBody(first: RecordedResponse, replay: RecordedResponse): boolean {
  const [one, other] = [first.outcome.body, replay.outcome.body];
  const isBinary = one.text.includes("\ufffd");
  if (isEmpty(replay)) return isBinary || /\d/.test(one.text);
  return isBinary && one.text === other.text && one.bytes !== other.bytes;
}

function spoiledResult(history: History, group: KeyGroup): UselessReplay | null {
  const all = comparableSuccesses(history, group).filter(({ outcome: { status } }) => status === 200 || status === 201);
  const [one] = all;
  if (one === undefined || all.every((other) => isCopy(one, other))) return null;
  const whole = all.filter(hasContent);
  const first = whole.find(({ outcome }) => JSON_TYPE.test(outcome.headers["content-type"] ?? "")) ?? whole[0];
  if (first === undefined) return null;
  for (const replay of all.filter((other) => !isCopy(first, other))) {
    // An empty 200 after a 201 may be how the service says "duplicate", unless other replays have the result.
    const isSignal = replay.outcome.status !== first.outcome.status && whole.length === 1 && isEmpty(replay);
    const found = whole.includes(replay)
      ? (otherType(first, replay) ?? otherAmount(first, replay))
      : !isSignal && !isWord(replay) && bodyDifference(first.outcome.body, replay.outcome.body);
    if (found) return { ...found, first, replay };
  }
  return null;
}

function isCopy({ outcome: one }: RecordedResponse, { outcome: other }: RecordedResponse): boolean {
  return sameBody(one.body, other.body) && one.headers["content-type"] === other.headers["content-type"];
}

/** Whether the body is a JSON object or list with a value. A body that was too long to keep counts as one. */
function hasContent({ outcome: { body } }: RecordedResponse): boolean {
  const text = wholeText(body);
  const document = parseJson(text ?? "");
  return text === undefined || (isContainer(document) && Object.keys(document).length > 0);
}

function isEmpty({ outcome }: RecordedResponse): boolean {
  return /^\s*(\{\s*\}|null)?\s*$/.test(outcome.body.text);
}

/** A message such as `OK` or "Already processed", unlike JSON that was encoded twice or cut off. */
function isWord(replay: RecordedResponse): boolean {
  return !isEmpty(replay) && !/[{[]|^undefined$/.test(replay.outcome.body.text);
}

/** Many clients parse a body only if its type says JSON. */
function otherType({ outcome: first }: RecordedResponse, { outcome: replay }: RecordedResponse): Difference | null {
  const header = "content-type";
  const [expected = "", actual] = [first.headers[header], replay.headers[header]];
  if (!JSON_TYPE.test(expected) || JSON_TYPE.test(actual ?? "")) return null;
  const kind = actual === undefined ? "missing-header" : "other-header";
  return { kind, header, what: `header ${header}`, expected, actual: actual ?? "no such header" };
}

/** The amount that the client sent is no state, so it cannot change. */
function otherAmount(one: RecordedResponse, other: RecordedResponse): Difference | null {
  const shown = valuesIn(other.outcome.body);
  const [field, sent] =
    [...echoesIn(one)].find(
      ([name, value]) => PRICE.test(name) && Number(value) > 0 && Number(shown.get(name) ?? value) !== Number(value),
    ) ?? [];
  if (field === undefined || sent === undefined) return null;
  return { kind: "other-body", what: `body at ${field}`, expected: sent, actual: shown.get(field) ?? "" };
}

/** The retry of a refused request gets a success without an object. Its client then believes that the work is done. */
function refusalAsSuccess(history: History, { kinds, attempts }: KeyGroup): UselessReplay | null {
  const [first] = attempts;
  if (!kinds.every(({ payload }) => payload.kind === "invalid") || !first || !isRejected(history, first)) return null;
  // A request that was turned away has not run, so its retry may succeed.
  if (isTurnedAway(first)) return null;
  const known = new Set(idsIn(first, history.contract).keys());
  const replay = attempts.find(
    (one): one is RecordedResponse =>
      isAfter(one, first) &&
      isSuccess(history, one) &&
      [...idsIn(one, history.contract).keys()].every((field) => known.has(field)),
  );
  if (replay === undefined) return null;
  const textOf = ({ outcome }: RecordedResponse): string => `${outcome.status} ${excerpt(outcome.body.text)}`;
  return { kind: "other-status", what: "status", expected: textOf(first), actual: textOf(replay), first, replay };
}
