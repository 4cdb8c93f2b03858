/**
 * Probes a service for what its description does not say: whether a request without a key works as the baseline, and
 * with `--url` also the key format, and how to read its list of effects.
 */
import { mapValues } from "../../core/map-values.ts";
import { describe, sameBody } from "../../model/target/operation.ts";
import type { Target } from "../../model/target/target.ts";
import { withLearnedRequest } from "../../operations/run/calibration/calibrate.ts";
import { isSuccess, type Sent, sendPatiently } from "../../operations/run/calibration/plain-request.ts";
import { AttemptBuilder } from "../../operations/run/sending/attempt-builder.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { type Choices, type MeasuredOperation, measuredOperationOf } from "./measured-operation.ts";

export interface Learned {
  readonly stage: Stage;
  readonly operation: MeasuredOperation;
  readonly notes: readonly string[];
}

export async function learnOperation(given: Stage, operation: MeasuredOperation, choices: Choices): Promise<Learned> {
  if (operation.baseline !== null) return { stage: given, operation, notes: [] };
  const isDirect = given.target.remote?.isDirect;
  const { stage, notes } = isDirect ? await withLearnedRequest(given) : { stage: given, notes: [] };
  const why = await whyNoBaseline(stage, operation);
  const found = measuredOperationOf(why === null ? withBaseline(stage.target, operation.name) : stage.target, choices);
  const whyNotMeasured = {
    ...found.whyNotMeasured,
    ...(why !== null && { baseline: `${why}. So the bench compares first uses with replays` }),
    ...(isDirect && {
      conflict: "no flag makes a request slow, so no duplicate is sure to arrive while one is in flight",
    }),
  };
  return {
    stage: { ...stage, target: found.target },
    operation: { ...found, whyNotMeasured },
    notes,
  };
}

function withBaseline(target: Target, name: string): Target {
  const operations = mapValues(target.file.operations, (one, own) => (own === name ? { ...one, baseline: {} } : one));
  return { ...target, file: { ...target.file, operations } };
}

/**
 * Why the request without a key cannot be the baseline, or null if it can. A service may refuse such requests, or treat
 * them all as the same request.
 */
async function whyNoBaseline(stage: Stage, { name: endpoint, caller }: MeasuredOperation): Promise<string | null> {
  const { file, contract } = stage.target;
  if (file.deliveries?.[endpoint] !== undefined || "path" in contract.key.placement)
    return `${file.name} has no \`baseline\`, and its request cannot go without its key`;
  const builder = new AttemptBuilder(stage, "without-key");
  const send = (operation: string, more = {}) =>
    sendPatiently(stage, builder, { operation, endpoint, caller, ...more });
  const first = await send("first", { key: null });
  const second = isSuccess(stage, first) ? await send("second", { key: null }) : first;
  if (!isSuccess(stage, second)) return `without a key, the request got ${describe(second.outcome)}`;
  const isReplayed = areAlike(first, second) && !areAlike(first, await send("keyed"));
  return isReplayed ? "two requests without a key got the same object" : null;
}

function areAlike({ outcome: one }: Sent, { outcome: other }: Sent): boolean {
  if (one.kind !== "responded" || other.kind !== "responded") return false;
  return sameBody(one.body, other.body) && one.headers["location"] === other.headers["location"];
}
