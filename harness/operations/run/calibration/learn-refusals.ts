/** Learns how the service of an operation says no. No store shows what a request did, so its response must show that. */

import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { matchesByCode } from "../../../model/target/contract.ts";
import type { Responded } from "../../../model/target/operation.ts";
import {
  type Cause,
  CONTAINER,
  filledIn,
  type Idle,
  isOk,
  isTop,
  isUsualYes,
  mayHaveEnvelope,
} from "../../../model/target/refusals/samples.ts";
import type { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { firstCallerOf, type Sent, sendPlain } from "./plain-request.ts";

/** Requests that should do nothing. Each is absent if the operation cannot make it. */
type IdleSenders = { readonly [Key in "invalid" | "mismatch" | "repeat"]?: (() => Promise<Sent>) | undefined };

export async function learnRefusals(
  { refusals, target }: Stage,
  sent: readonly Sent[],
  send: IdleSenders,
): Promise<void> {
  const [first, ...others] = sent.flatMap(({ outcome }) => (outcome.kind === "responded" ? outcome : []));
  const endpoint = sent[0]?.attempt.endpoint ?? "";
  const { refused, invalidStatus = [] } = target.file.operations[endpoint] ?? {};
  if (first === undefined || !mayHaveEnvelope(first) || refused || target.file.envelope === "none") return;
  const idle: Idle[] = [];
  const add = async (cause: Cause & keyof IdleSenders): Promise<void> => {
    const response = (await send[cause]?.())?.outcome;
    if (response?.kind !== "responded" || !isOk(response) || matchesByCode(invalidStatus, response)) return;
    if (cause === "repeat" || response.learned || seemsRefused(response, first)) idle.push({ cause, response });
    refusals.learn(new Map([[endpoint, { successes: [first, ...others], idle }]]));
  };
  await add("invalid");
  // A framework may refuse an invalid request with a 400 before the envelope is made.
  const hasCode = [...filledIn(first)].some(([pointer, value]) => isTop(pointer) && isUsualYes(value));
  if (refusals.hasEnvelope || hasCode) await add("mismatch");
  if (refusals.hasEnvelope) await add("repeat");
}

/** Uses the `invalid` body of a target file. `sent` are the successes of one operation. */
export async function learnRefusalsOfFile(stage: Stage, builder: AttemptBuilder, sent: readonly Sent[]): Promise<void> {
  const endpoint = sent[0]?.attempt.endpoint ?? "";
  const { operations, deliveries } = stage.target.file;
  if (operations[endpoint]?.invalid === undefined || deliveries?.[endpoint]) return;
  const caller = firstCallerOf(stage);
  const plan: AttemptPlan = { operation: `${endpoint}-invalid`, endpoint, caller, payload: { kind: "invalid" } };
  await learnRefusals(stage, sent, { invalid: () => sendPlain(stage, builder, plan) });
}

/** A service may accept a wrong value, and echo it. A refusal lacks much of the result, or changes a code at the top. */
function seemsRefused(response: Responded, success: Responded): boolean {
  const [actual, usual] = [filledIn(response), [...filledIn(success)]];
  const lost = usual.filter(([pointer]) => !actual.has(pointer));
  return (
    2 * lost.length >= usual.length ||
    lost.some(([, value]) => value === CONTAINER) ||
    usual.some(([pointer, value]) => isTop(pointer) && isUsualYes(value) && (actual.get(pointer) ?? value) !== value)
  );
}
