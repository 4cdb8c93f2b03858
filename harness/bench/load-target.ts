/** A target under load: where its requests are recorded, what makes them, and what was measured. */

import type { Sender } from "../load/sender/sender.ts";
import type { Micros, Outcome } from "../model/target/operation.ts";
import { redactedOutcome } from "../model/target/secrets.ts";
import type { Stage } from "../runner/stage.ts";
import type { Measurements } from "./measurements.ts";
import type { BenchAttempt, Traffic } from "./traffic.ts";

export interface LoadTarget {
  readonly stage: Stage;
  readonly traffic: Traffic;
  readonly measurements: Measurements;
}

/** `at`: when the outcome was known. */
export async function sendAndRecord(
  { stage }: LoadTarget,
  { id, replica, request, text }: BenchAttempt,
  sender: Sender,
): Promise<{ outcome: Outcome; at: Micros }> {
  const url = stage.running.urls[replica];
  if (url === undefined) throw new Error(`there is no replica ${replica}`);
  stage.journal.recordText(`{"type":"invoked","at":${stage.now()},"attempt":${text}}`);
  const outcome = await sender.send(url, request);
  const at = stage.now();
  const recorded = redactedOutcome(outcome, stage.secrets, stage.target.file.redact);
  stage.journal.record({ type: "completed", at, attemptId: id, outcome: recorded });
  return { outcome, at };
}
