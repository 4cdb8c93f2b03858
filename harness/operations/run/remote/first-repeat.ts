/**
 * Learns from one fault-free retry how a service at `--url` responds to retries: how it reports "already done", and
 * which fields are trace ids.
 */

import { parseJson } from "../../../core/json.ts";
import { leavesOf } from "../../../core/leaves.ts";
import { sameSteadyBody, valuesIn } from "../../../model/run/response-values.ts";
import { traceFieldsOf } from "../../../model/run/trace-ids.ts";
import {
  type Contract,
  matches,
  matchesAny,
  patternsText,
  type ResponsePattern,
} from "../../../model/target/contract.ts";
import { OF_A_RESULT, OF_AN_ATTEMPT } from "../../../model/target/english-words.ts";
import { errorCodeOf } from "../../../model/target/error-code.ts";
import { isNeutral } from "../../../model/target/harm-only.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import type { Responded } from "../../../model/target/operation.ts";
import { saysInProgress } from "../../../model/target/retry-signal.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Sent } from "../calibration/plain-request.ts";
import { ID_CHARACTERS_MIN, idIn, idPointers } from "./created.ts";
import type { Lesson } from "./experiment.ts";
import { isServed } from "./limit-refusals.ts";

/** A service may store its response a moment after it has sent it. */
export const STORED_WITHIN_MS = 1_000;

export interface FirstRequests {
  readonly plain: Sent;
  /** A retry of `plain`, sent after `plain` got its response. */
  readonly repeat: Sent;
  /** A successful request with a different key. */
  readonly other: Sent;
}

/**
 * Learns whether a retry of a success gets its own status for "already done", such as 208 or 409. Applies only to the
 * `neutral` contract, which promises no status for retries. A second key must get it too, without being asked to wait.
 * `repeatLater` retries that second key after a pause.
 */
export async function withAlreadyDone(
  target: Target,
  { plain, repeat }: Pick<FirstRequests, "plain" | "repeat">,
  repeatLater: () => Promise<Sent>,
): Promise<Lesson> {
  const doneIn = (sent: Sent) => finalConflict(sent) ?? otherSuccess(target, plain, sent);
  const first = isNeutral(target.contract) ? doneIn(repeat) : undefined;
  const second = first && doneIn(await repeatLater());
  if (first === undefined || second === undefined || learnedStatus(second) !== learnedStatus(first))
    return { target, notes: [] };
  const status = learnedStatus(first);
  const pattern = (status === 409 ? patternsOf(first) : []).find((one) => matches(one, second)) ?? { status };
  return {
    target: withReplay(target, { statuses: [...target.contract.replay.statuses, pattern] }),
    notes: [`a repeat of a success gets ${patternsText([pattern])}. That response counts as "already done"`],
  };
}

/** A success or a "see other" whose status differs from that of the first response, and is not yet known as a replay. */
function otherSuccess({ contract }: Target, { outcome: first }: Sent, { outcome }: Sent): Responded | undefined {
  if (first.kind !== "responded" || outcome.kind !== "responded" || outcome.status === first.status) return undefined;
  const isSuccess = learnedStatus(outcome) < 300 || outcome.status === 303;
  return isSuccess && !matchesAny(contract.replay.statuses, outcome) && !saysInProgress(outcome) ? outcome : undefined;
}

function finalConflict({ outcome }: Sent): Responded | undefined {
  return outcome.kind === "responded" && learnedStatus(outcome) === 409 && !saysInProgress(outcome)
    ? outcome
    : undefined;
}

/**
 * Lists patterns that identify this 409, so that other conflicts do not count as a success. The error code comes first,
 * then the fixed texts of the body, longest first.
 */
function patternsOf(refusal: Responded): readonly ResponsePattern[] {
  const texts = leavesOf(parseJson(refusal.body.text)).flatMap(({ pointer, value }) =>
    typeof value === "string" && /^\D{1,120}$/.test(value) ? { status: refusal.status, pointer, value } : [],
  );
  return [errorCodeOf(refusal) ?? [], texts.sort((one, other) => other.value.length - one.value.length)].flat();
}

/**
 * Adds trace id fields to `volatile`, the fields that may differ in a replay. `row` is the list row of the `other`
 * request, and shows which ids are stored. Without a row, fields named like object ids are still compared, and so are
 * all fields if the contract promises identical bytes.
 */
export function withTraceIds(target: Target, { plain, repeat, other }: FirstRequests, row: unknown): Lesson {
  const { volatile = [], body } = target.contract.replay;
  // Find the ids that the retry kept. If all ids changed, the service executed the retry again, so they are not trace
  // ids.
  const staying = idPointers(plain, other).filter((pointer) => idIn(plain, pointer) === idIn(repeat, pointer));
  const stored = leavesOf(row).map(({ value }) => String(value));
  const isStored = (value: string): boolean =>
    stored.some((one) => one === value || (one.length >= ID_CHARACTERS_MIN && value.includes(one)));
  const isOnce = staying.some((pointer) =>
    row === undefined ? !OF_AN_ATTEMPT.test(pointer) : isStored(idIn(other, pointer)),
  );
  const mayNameEffect = (field: string) =>
    body === "verbatim" || (OF_A_RESULT.test(field) && !OF_AN_ATTEMPT.test(field));
  const fields = traceFieldsOf({
    responses: isOnce ? bodiesOf([plain, repeat]).map((one) => valuesIn(one, volatile)) : [],
    namesEffect: (_, field) => (row === undefined ? mayNameEffect(field) : isStored(idIn(other, `/body${field}`))),
  }).filter((field) => field.startsWith("/") && isNewEachTime(field, [plain, repeat, other]));
  if (fields.length === 0) return { target, notes: [] };
  return {
    target: withReplay(target, { volatile: [...volatile, ...fields] }),
    notes: [
      `found --volatile ${fields.join(",")} by experiment: it changes in each response, while the id of the object stays`,
    ],
  };
}

/**
 * Whether the field differs in every response. This excludes a flag such as `replayed` and an amount that a replay gets
 * wrong, because those are equal in the two first responses.
 */
function isNewEachTime(field: string, all: readonly Sent[]): boolean {
  return new Set(bodiesOf(all).map((body) => valuesIn(body).get(field))).size === all.length;
}

/** The headers that describe the result, and that a client may read. */
const RESULT_HEADERS = ["location", "content-location", "etag", "link", "content-disposition"];

/** Names the headers that a replay loses. That is harmless for a client that reads only the body. */
export function replayNotes({ plain: { outcome: first }, repeat: { outcome: again } }: FirstRequests): string[] {
  if (first.kind !== "responded" || again.kind !== "responded" || !isServed(again)) return [];
  const lost = RESULT_HEADERS.filter((name) => name in first.headers && !(name in again.headers));
  return lost.length === 0 ? [] : [`a replay lacks headers of the first response: ${lost.join(", ")}`];
}

export function isReplayEqual({ contract }: Target, { plain, repeat }: FirstRequests): boolean {
  const [first, again] = bodiesOf([plain, repeat]);
  return first !== undefined && again !== undefined && sameSteadyBody(first, again, contract.replay.volatile);
}

function bodiesOf(all: readonly Sent[]) {
  return all.flatMap(({ outcome }) => (outcome.kind === "responded" && isServed(outcome) ? outcome.body : []));
}

function withReplay(target: Target, change: Partial<Contract["replay"]>): Target {
  return { ...target, contract: { ...target.contract, replay: { ...target.contract.replay, ...change } } };
}
