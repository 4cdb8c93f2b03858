/** The steps of a generated sequence, in words. */

import { grouped } from "../../../core/grouped.ts";
import { statementClause } from "../../../model/run/fault-name.ts";
import type { Sequence, SequenceFault, SequenceRequest, SequenceStep } from "../../../model/run/sequence.ts";

export const PHASES: Readonly<Record<string, string>> = {
  "before-claim": "before the claim",
  "taking-over": "before the takeover",
  claimed: "after the claim",
  "intent-recorded": "before the provider call",
  "downstream-called": "after the provider call",
  "outcome-recorded": "after the provider's result is stored",
  "before-effect": "before the effect",
  "effect-committed": "after the effect is committed",
  "before-completion": "before the key is completed",
  "before-commit": "before the commit",
  committed: "after the commit",
  replaying: "before the replay",
};

const AT_PHASE = {
  fail: "the request gets an error",
  die: "the request dies without cleaning up",
  "die-late": "the request is held while the next steps run, and then dies",
  slow: "the request is held for a moment, while the next steps run",
  stall: "the request is held beyond its lease, while the next steps run",
  disconnect: "the client disconnects and loses the response",
  kill: "the replica is killed, and starts again",
};

export const CALLS = {
  "fail-before": "fails without acting",
  "fail-after": "acts, and then responds with an error",
  "stall-before": "neither acts nor responds",
  "stall-after": "acts, and never responds",
  decline: "declines",
  "throttle-before": "responds with 429, without acting",
};

export function sequenceWords(
  { endpoint, leaseMs, steps, sendsAgain, stopsAtSuccess }: Sequence,
  callers: readonly string[],
): string[] {
  const variants = {
    plain: "",
    "other-payload": " and another payload",
    "other-caller": ` as another user (${callers[1]})`,
    invalid: " and an invalid payload",
  };
  const words = ({ key, variant, replica }: SequenceRequest): string =>
    `key ${key}${variants[variant]} to replica ${replica}`;
  const stepWords = (step: SequenceStep): string => {
    switch (step.do) {
      case "send":
        return `send ${endpoint} with ${words(step.request)}${step.fault ? `; ${plannedFaultWords(step.fault)}` : ""}`;
      case "send-at-once":
        return `send ${endpoint} at once: ${[...grouped(step.requests, words)].map(([text, { length }]) => `${length} with ${text}`).join(", ")}`;
      case "end-lease":
        return `let the lease end (${leaseMs} ms)`;
      case "kill":
        return `kill replica ${step.replica}, and start it again`;
      case "restart":
        return `stop replica ${step.replica} gracefully, and start it again`;
    }
  };
  return [
    ...steps.map(stepWords),
    `each client retries until it has a final response${sendsAgain ? ", and then once more" : ""}${stopsAtSuccess ? ", and sends nothing after a success" : ""}`,
  ];
}

function plannedFaultWords(fault: SequenceFault): string {
  if ("phase" in fault) return `${PHASES[fault.phase] ?? `at ${fault.phase}`}, ${AT_PHASE[fault.kind]}`;
  switch (fault.kind) {
    case "abort-after":
      return `the client disconnects after ${fault.ms} ms`;
    case "kill-after":
      return `the replica is killed after ${fault.ms} ms, and starts again`;
    case "handler-fails":
      return "the handler fails";
    case "lose-response":
      return "the response is lost";
    case "refuse-write":
      return `the database refuses write or commit number ${fault.number}`;
    case "at-statement":
      return statementClause(fault.fault, `statement ${fault.number}`);
    case "call":
      return `the provider ${CALLS[fault.behaviour]}`;
  }
}
