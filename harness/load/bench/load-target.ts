/** A target under load: the stage that records its requests, the traffic that builds them, and the measurements. */

import type { Micros, Outcome } from "../../model/target/operation.ts";
import { redactedOutcome } from "../../model/target/secrets.ts";
import type { Ticket } from "../../operations/run/remote/pace.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { allowanceOf } from "../remote/allowance.ts";
import type { Sender } from "../sender/sender.ts";
import type { Measurements } from "./measurements.ts";
import type { BenchAttempt, Traffic } from "./traffic.ts";

export interface LoadTarget {
  readonly stage: Stage;
  readonly traffic: Traffic;
  readonly measurements: Measurements;
}

/** `at` is the time of the outcome. Without the ticket `given`, the request first waits for the rate limit. */
export async function sendAndRecord(
  { stage }: LoadTarget,
  { id, replica, request, text }: BenchAttempt,
  sender: Sender,
  given?: Ticket,
): Promise<{ outcome: Outcome; at: Micros }> {
  const url = stage.running.urls[replica];
  if (url === undefined) throw new Error(`there is no replica ${replica}`);
  const allowance = allowanceOf(stage.target);
  const ticket = given ?? (allowance && (await allowance.turn(stage.signal)));
  if (ticket === null) return { outcome: { kind: "refused", reason: "no request was left" }, at: stage.now() };
  const from = stage.now();
  stage.journal.recordText(`{"type":"invoked","at":${from},"attempt":${text}}`);
  const got = await sender.send(url, request);
  const at = stage.now();
  const outcome = allowance ? await allowance.limit.marked(got, false) : got;
  allowance?.land(outcome, ticket);
  allowance?.keep(text, outcome, at - from);
  const recorded = redactedOutcome(outcome, stage.secrets, stage.target.file.redact);
  stage.journal.record({ type: "completed", at, attemptId: id, outcome: recorded });
  return { outcome, at };
}
