/**
 * Before a service calls the processor a second time for one operation, it must query the status of the first call.
 *
 * The processor's log is enough to check this, although it does not show which responses the service received. If the
 * first response had arrived, no second call would be needed. So a second call means that the outcome was unknown: a
 * successful call may have lost its response, and a failed call may have charged.
 *
 * Resending the same key is safe if the processor honours keys. So this rule applies only if `contract.levels` lists
 * it, either at the user's request or because the processor ignores keys.
 */

import { mainCallsOf } from "../../../model/run/calls-of.ts";
import type { History } from "../../../model/run/history.ts";
import {
  excusedSkip,
  type Invariant,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { type OutboundCall, resultWordOf } from "../../../model/run/outbound.ts";
import { names } from "../../../model/run/responses.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { keepsDeclines } from "../evidence/calls/declines.ts";
import { nothingRemembered, rememberedReferences } from "../evidence/effects/reference-use.ts";

export const noBlindReexecution = {
  id: "no-blind-reexecution",
  level: "info",
  statement:
    "Before the service calls the payment processor again for an operation, it queries the status of the first call",

  check(history: History) {
    if (!history.calls.known) return withoutGroundTruth(history.calls);
    if (history.contract.levels["no-blind-reexecution"] === undefined) {
      return excusedSkip("the processor honours keys, and contract.levels does not ask for this rule");
    }
    const violations: Violation[] = [];
    let checked = 0;
    for (const { reference, attempts, requests } of rememberedReferences(history)) {
      // Skips a marker that several requests share, because each of them correctly makes its own call.
      if (requests > 1) continue;
      const calls = mainCallsOf(history, reference);
      if (calls.every(({ result }) => result === "read")) continue;
      checked += 1;
      const blind = firstBlind(history.contract, calls);
      if (blind === undefined) continue;
      violations.push(
        violation(attempts, {
          kind: "blind-call",
          message:
            `the processor was called again for ${reference} without a status query for the earlier call: ` +
            `${calls.map(words).join(", ")}; attempts ${names(attempts)}`,
          expected: "a status query before the second call",
          actual: `a second call, ${resultWordOf(blind)}, after the first`,
        }),
      );
    }
    return verdictOf(checked, violations, nothingRemembered(history, "the processor was never called"));
  },
} as const satisfies Invariant;

/** Whether the outcome of the previous call is unknown. A target that may retry after a decline knows that outcome. */
function isLeftOpen(contract: Contract, before: OutboundCall | undefined): boolean {
  return before !== undefined && (before.result !== "declined" || (keepsDeclines(contract) && !before.isUnstored));
}

/**
 * Finds the first repeated call that has no status query of its own. The query may appear before both calls in the log:
 * a call is logged when it is decided, and messages on two connections may be read in either order.
 */
function firstBlind(contract: Contract, calls: readonly OutboundCall[]): OutboundCall | undefined {
  let questions = 0;
  let before: OutboundCall | undefined;
  for (const call of calls) {
    if (call.result === "read") {
      questions += 1;
      continue;
    }
    if (isLeftOpen(contract, before)) {
      if (questions === 0) return call;
      questions -= 1;
    }
    before = call;
  }
  return undefined;
}

function words(call: OutboundCall): string {
  return `${call.result === "read" ? "query" : "call"} ${resultWordOf(call)}`;
}
