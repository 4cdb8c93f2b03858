/** Observes the response to a duplicate while the first request is in flight. */

import { distinct } from "../../../http/samples/sample.ts";
import { errorCodeOf } from "../../../model/target/error-code.ts";
import { retrySignalOf, USUAL_CONFLICTS } from "../../../model/target/retry-signal.ts";
import type { Exchange } from "../client.ts";
import { answered, type Observation, type Trial, unseen } from "./observation.ts";
import { isRefusedAlike } from "./refused-alike.ts";

const RACE = "duplicates at the same moment got different successes";
const NEEDS_EFFECTS = ". A run can report that only if it sees the effects, or with `replay.body: verbatim`";
const DUPLICATES_PER_BURST = 5;
const BURSTS = 4;

export async function ofDuplicates({ client, identity }: Trial): Promise<readonly Observation[]> {
  const refusals: Exchange[] = [];
  let twin: Exchange | undefined;
  let isRace = false;
  let error: Exchange | undefined;
  for (let burst = 0; burst < BURSTS; burst += 1) {
    const all = await client.sendTogether(
      DUPLICATES_PER_BURST,
      burst === 0 && client.operation.slow !== undefined ? { condition: "slow" } : {},
    );
    const [winner, ...others] = all.filter(({ isSuccess }) => isSuccess);
    error ??= all.find((one) => one.isError && !(one.answer.status === 503 && hasRetryAfter(one)));
    if (winner === undefined) continue;
    isRace ||= others.some((one) => !identity.isSame(winner, one));
    refusals.push(...all.filter((one) => one.isRefusal || (one.answer.status === 503 && hasRetryAfter(one))));
    if (refusals.length > 0) twin ??= await client.sendTwin(winner);
  }
  const isFinal = ({ answer }: Exchange): boolean => retrySignalOf(client.target.contract, answer) === "final";
  // A refusal that a new key also gets comes from the handler, such as "seat taken". It does not mean that the first
  // request is in flight.
  const ofHandler = refusals.filter((one) => twin !== undefined && isRefusedAlike(one, twin));
  const conflicts = refusals.filter((one) => !isFinal(one) && !ofHandler.includes(one));
  const final = refusals.find(isFinal);
  let responses = ofResponses(conflicts, ofHandler);
  if (final !== undefined) {
    responses = withHarm(responses, `a duplicate of a success got ${final.shown}`, "duplicates get a final refusal");
  }
  if (error !== undefined) {
    responses = withHarm(
      responses,
      `a duplicate at the same moment got ${error.shown}`,
      "duplicates get a server error",
    );
  }
  if (isRace) responses = withHarm(responses, RACE, "duplicates get different successes", NEEDS_EFFECTS);
  return [responses, ofRetryAfter(conflicts)];
}

function ofResponses(conflicts: readonly Exchange[], ofHandler: readonly Exchange[]): Observation {
  const [conflict] = conflicts;
  if (conflict === undefined && ofHandler[0] !== undefined)
    return unseen(
      "inFlight.answers",
      `a duplicate got ${ofHandler[0].shown}, and a new key is refused in the same way`,
    );
  // Leaves the promise open, because a service that makes duplicates wait may still refuse them after a longer time.
  if (conflict === undefined) {
    const seen = `no duplicate was told to wait in ${BURSTS} bursts of ${DUPLICATES_PER_BURST}. Write [] if duplicates always wait`;
    return unseen("inFlight.answers", seen);
  }
  const isPlain = (status: number): boolean =>
    USUAL_CONFLICTS.includes(status) && !ofHandler.some(({ answer }) => answer.status === status);
  const patterns = conflicts.map(
    ({ answer }) => (isPlain(answer.status) ? null : errorCodeOf(answer)) ?? answer.status,
  );
  return {
    ...answered("inFlight.answers", conflicts, `a duplicate at the same moment: ${conflict.shown}`),
    value: distinct(patterns),
  };
}

/** Adds harmful behaviour to an observation as `actual`. */
function withHarm(
  { promise, seen, isOpen }: Observation,
  happened: string,
  actual: string,
  claim = ", which a run reports",
): Observation {
  return { promise, seen: `${happened}${claim}${isOpen ? "" : `; ${seen}`}`, actual };
}

function ofRetryAfter(conflicts: readonly Exchange[]): Observation {
  if (conflicts.length === 0) return unseen("inFlight.retryAfter", "no duplicate was told to wait");
  const told = conflicts.filter(hasRetryAfter).length;
  const value = told === conflicts.length ? "required" : "optional";
  return {
    promise: "inFlight.retryAfter",
    value,
    seen: `${told} of ${conflicts.length} refused duplicates had Retry-After`,
    fits: (claimed) => claimed === "optional" || claimed === value,
  };
}

function hasRetryAfter({ answer }: Exchange): boolean {
  return "retry-after" in answer.headers;
}
