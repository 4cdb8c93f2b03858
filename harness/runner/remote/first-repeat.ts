/** What one clean repeat shows about the replays of a service at `--url`: its way to say "already done", and its trace ids. */
import { parseJson } from "../../core/json.ts";
import { leavesOf } from "../../core/leaves.ts";
import { sameSteadyBody, valuesIn } from "../../model/run/response-values.ts";
import { traceFieldsOf } from "../../model/run/trace-ids.ts";
import {
  type Contract,
  matches,
  partsOfContractId,
  patternsText,
  type ResponsePattern,
} from "../../model/target/contract.ts";
import { OF_A_RESULT, OF_AN_ATTEMPT } from "../../model/target/english-words.ts";
import { errorCodeOf } from "../../model/target/error-code.ts";
import type { Responded } from "../../model/target/operation.ts";
import { saysInProgress } from "../../model/target/retry-signal.ts";
import type { Target } from "../../model/target/target.ts";
import type { Sent } from "../calibration/plain-request.ts";
import { ID_CHARACTERS_MIN, idIn, idPointers } from "./created.ts";
import type { Lesson } from "./learn-list.ts";
import { isServed } from "./limit-refusals.ts";

export interface FirstRequests {
  readonly plain: Sent;
  /** The plain request again, after its response. */
  readonly repeat: Sent;
  /** A success with another key. */
  readonly other: Sent;
}

/**
 * `neutral` promises no status for a replay, so a 409 after a success means "already done". It must come for a second key
 * too, and must not ask the client to wait. `repeatLater` repeats that key after a pause.
 */
export async function withAlreadyDone(
  target: Target,
  { repeat }: FirstRequests,
  repeatLater: () => Promise<Sent>,
): Promise<Lesson> {
  const first = partsOfContractId(target.contract.id).profile === "neutral" ? finalConflict(repeat) : undefined;
  const second = first && finalConflict(await repeatLater());
  if (first === undefined || second === undefined) return { target, notes: [] };
  const pattern = patternsOf(first).find((one) => matches(one, second)) ?? { status: first.status };
  return {
    target: withReplay(target, { statuses: [...target.contract.replay.statuses, pattern] }),
    notes: [`a repeat of a success gets ${patternsText([pattern])}. That response counts as "already done"`],
  };
}

function finalConflict({ outcome }: Sent): Responded | undefined {
  return outcome.kind === "responded" && outcome.status === 409 && !saysInProgress(outcome) ? outcome : undefined;
}

/** Its error code, and then its fixed texts, the longest first. Other conflicts must not count as a success. */
function patternsOf(refusal: Responded): readonly ResponsePattern[] {
  const texts = leavesOf(parseJson(refusal.body.text)).flatMap(({ pointer, value }) =>
    typeof value === "string" && /^\D{1,120}$/.test(value) ? { status: refusal.status, pointer, value } : [],
  );
  return [errorCodeOf(refusal) ?? [], texts.sort((one, other) => other.value.length - one.value.length)].flat();
}

/**
 * Makes the trace ids volatile. `row`: that of the other request in the list. Without it, nothing shows what a value
 * names. So a value that is called like the id of an object still counts, and a promise of equal bytes stays whole.
 */
export function withTraceIds(target: Target, { plain, repeat, other }: FirstRequests, row: unknown): Lesson {
  const { volatile = [], body } = target.contract.replay;
  // A service that executes each request changes all its ids.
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

/** A flag such as `replayed`, or an amount that a replay gets wrong, is the same in two first responses. */
function isNewEachTime(field: string, all: readonly Sent[]): boolean {
  return new Set(bodiesOf(all).map((body) => valuesIn(body).get(field))).size === all.length;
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
