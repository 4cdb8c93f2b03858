/** The ids of the objects that a run has created at a service that Idemproof did not start. */

import { parseJsonWithIds, valueAt } from "../../../core/json.ts";
import { leavesOf } from "../../../core/leaves.ts";
import { onceFor } from "../../../core/once-for.ts";
import type { Spending } from "../../../model/run/spending.ts";
import { OF_AN_ATTEMPT } from "../../../model/target/english-words.ts";
import { learnedStatus, meantStatus } from "../../../model/target/inner-error.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { isDateOrTime } from "../../../model/text/dates.ts";
import { isSecretName } from "../../../model/text/secret-names.ts";
import { ID_NAME } from "../../probes/list/page.ts";
import type { PagedList } from "../../probes/list/paged-list.ts";
import { textOf } from "../../probes/probe-rows.ts";
import type { StageParts } from "../stage-parts.ts";
import { type Meter, meterOf, type Write } from "./meter.ts";
import { throttlingOf } from "./throttling.ts";

type Answered = Pick<Write, "attempt" | "outcome">;

/**
 * If a field is not named like an id, its value must be this long to count as one. Shorter values can match by chance.
 */
export const ID_CHARACTERS_MIN = 8;

interface Listed {
  list?: PagedList;
  /** The JSON pointer of the id in the result of `shownBy`. */
  idAt?: string;
  /** The ids of the listed rows that this run created. */
  readonly ids: Set<string>;
  /**
   * The requests of a load test or benchmark, which `Meter` does not record. Set only if the listed rows contain no
   * `${operation}` value.
   */
  traffic?: Write[];
}

export const listedOf = onceFor((_: Meter): Listed => ({ ids: new Set() }));

/** The parts of a successful response that may hold the id of the created object. */
function shownBy(outcome: Outcome | undefined): unknown {
  if (outcome?.kind !== "responded" || learnedStatus(outcome) >= 400) return undefined;
  const id = outcome.headers["location"]
    ?.replace(/\/?(\?.*)?$/s, "")
    .split("/")
    .at(-1);
  return { body: parseJsonWithIds(outcome.body.outline ?? outcome.body.text), headers: { location: { id } } };
}

/** Returns an empty string if the response has no such id. */
export function idIn({ outcome }: Answered, pointer: string): string {
  return textOf(valueAt(shownBy(outcome), pointer));
}

/**
 * Pointers to possible ids, most likely first: values that the service generated and that differ between two responses.
 */
export function idPointers(one: Answered, other: Answered, repeat?: Answered): readonly string[] {
  const { request, key, reference } = one.attempt;
  const isId = (pointer: string): boolean => {
    const text = idIn(one, pointer);
    if (["", key, idIn(other, pointer)].includes(text) || text.includes(reference)) return false;
    const isOwn = text.length >= ID_CHARACTERS_MIN && !isDateOrTime(text) && !request.body.includes(text);
    return ID_NAME.test(pointer) || (isOwn && !isSecretName(pointer, false));
  };
  const kinds = [/\/id$/i, ID_NAME, /^/];
  // Only a repeat of the first operation shows which ids belong to one attempt. Without it, the name must do.
  const isOfAttempt = (pointer: string): boolean =>
    repeat && idIn(repeat, pointer) ? idIn(repeat, pointer) !== idIn(one, pointer) : OF_AN_ATTEMPT.test(pointer);
  const rankOf = (pointer: string): number =>
    100 * (kinds.findIndex((kind) => kind.test(pointer)) + (isOfAttempt(pointer) ? kinds.length : 0)) +
    pointer.split("/").length;
  const pointers = leavesOf(shownBy(one.outcome)).map(({ pointer }) => pointer);
  return pointers.filter(isId).sort((left, right) => rankOf(left) - rankOf(right));
}

/** Records what the run has sent and created so far. */
export function recordSpending({ target, journal, now, secrets }: StageParts): Spending | undefined {
  const meter = meterOf(target);
  if (meter === undefined) return undefined;
  const spending = {
    ...spendingAt(meter),
    ...(meter.remote.isDirect && { created: createdAt(meter).map((id) => redacted(id, secrets)) }),
    ...throttlingOf(meter).findings,
  };
  journal.record({ type: "spent", at: now(), spending });
  return spending;
}

/** What a run, a load, and a bench have in common. `isUncertain`: a request beside the meter may hide an object. */
export function spendingAt(meter: Meter, isUncertain = false): Spending {
  const watchedMs = listedOf(meter).list?.watchedMs;
  const mayHaveMore =
    isUncertain || meter.writes.some(({ outcome, ticket }) => !ticket.isRefused && mayHideObject(outcome));
  return { ...meter.counts, ...(mayHaveMore && { mayHaveMore }), ...(watchedMs !== undefined && { watchedMs }) };
}

export function mayHideObject(outcome: Outcome | undefined): boolean {
  return outcome?.kind === "responded" ? meantStatus(outcome) >= 500 : outcome?.kind !== "refused";
}

function createdAt(meter: Meter): readonly string[] {
  const successes = meter.writes.filter(({ outcome }) => shownBy(outcome) !== undefined);
  const [one] = successes;
  const other = successes.find(({ attempt }) => attempt.key !== one?.attempt.key);
  const repeat = successes.slice(1).find(({ attempt }) => attempt.key === one?.attempt.key);
  const { idAt = one && other && idPointers(one, other, repeat)[0], ids } = listedOf(meter);
  return [...new Set([...(idAt ? successes.map((write) => idIn(write, idAt)) : []), ...ids])].filter(Boolean);
}
