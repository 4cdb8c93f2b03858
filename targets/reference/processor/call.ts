/** The call that charges. Every attempt sends the same body, because the processor compares it. */

import type { JsonObject } from "../idempotency/json-value.ts";
import type { CallResult, Processor } from "../idempotency/processor.ts";
import { type Answered, exchange, Unanswered } from "./exchange.ts";
import { outcomeOf } from "./outcome.ts";

const STATUS_OF = { succeeded: 201, declined: 402 } as const;

export async function callProcessor(processor: Processor, key: string, fields: JsonObject): Promise<CallResult> {
  const { amount = null, currency = null, reference = null } = fields;
  try {
    const answered = await exchange(processor, {
      method: "POST",
      path: "/charges",
      headers: { "content-type": "application/json", "idempotency-key": key },
      // The amount is a text, so that neither side converts it to a float.
      body: JSON.stringify({ amount, currency, reference }),
    });
    return resultOf(answered);
  } catch (error) {
    if (!(error instanceof Unanswered)) throw error;
    return { kind: error.mayHaveArrived ? "unknown" : "not-sent", reason: error.message };
  }
}

/** Only a decision proves anything. Before a 5xx, for example, the processor may have charged. */
function resultOf(answered: Answered): CallResult {
  const outcome = outcomeOf(answered);
  if (outcome !== null && answered.status === STATUS_OF[outcome.status]) return { kind: "decided", outcome };
  return { kind: "unknown", reason: `the processor answered ${answered.status}` };
}
