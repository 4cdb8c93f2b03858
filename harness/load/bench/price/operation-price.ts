/**
 * Measures the store work that an operation spends on its idempotency key. Call this while requests go to the replica
 * behind the store proxy.
 */

import type { TargetFile } from "../../../model/target/target.ts";
import type { Sender } from "../../sender/sender.ts";
import { type LoadTarget, sendAndRecord } from "../load-target.ts";
import { sendSingle } from "../single-request.ts";
import { exactly } from "../subject.ts";
import { type KeySample, payloadOf, type RoleOf } from "./key-places.ts";
import { priceOf, TRACED, tracedCostsOf } from "./key-price.ts";
import type { Trace, Tracer } from "./tracer.ts";

/** The time limit for setups beyond the minimum number that the measurement needs. */
const SETUPS_MS = 3_000;

/** `bodyBytes` is the size of a response body. */
export async function priceOperation(target: LoadTarget, tracer: Tracer, sender: Sender) {
  const { traffic, stage } = target;
  const samples: KeySample[] = [];
  let bodyBytes = 0;
  for (let left = await traffic.prepare("first-use", { ...TRACED, withinMs: SETUPS_MS }); left > 0; left -= 1) {
    stage.signal.throwIfAborted();
    const plan = traffic.firstUse();
    const trace = (name: "first-use" | "replay", attempt = traffic.build(plan)) =>
      tracer.trace(async () => {
        const { outcome } = await sendAndRecord(target, attempt, sender);
        if (outcome.kind === "responded" && name === "first-use") bodyBytes = outcome.body.bytes;
        return traffic.belongs(name, outcome);
      });
    const attempt = traffic.build(plan);
    const first = await trace("first-use", attempt);
    const replay = first && (await trace("replay"));
    const key = attempt.key ?? "";
    if (first && replay) samples.push({ first, replay, key, payload: payloadOf(attempt.request.body, key) });
  }
  const bare: Trace[] = [];
  const hasBaseline = target.measurements.has("baseline");
  for (let left = hasBaseline ? await traffic.prepare("baseline", exactly(TRACED.least)) : 0; left > 0; left -= 1) {
    const trace = await tracer.trace(async () => (await sendSingle(target, "baseline", sender)).stray === null);
    if (trace) bare.push(trace);
  }
  return { priced: priceOf(samples, rolesIn(stage.target.file)), traced: tracedCostsOf(samples, bare), bodyBytes };
}

export function rolesIn({ records, effects, totals }: TargetFile): RoleOf {
  const reads = (query: object | undefined, table: string): boolean =>
    query !== undefined && "sql" in query && String(query.sql).toLowerCase().split(/\W+/).includes(table);
  return (table) => {
    if (reads(effects, table) || reads(totals, table)) return "effect";
    return reads(records, table) ? "record" : undefined;
  };
}
