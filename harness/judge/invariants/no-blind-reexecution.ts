/**
 * Before a target calls the processor a second time for one operation, it asks what became of the first call.
 *
 * The harness sees the processor's account and not what each caller saw of it: a call that was charged may have
 * lost its answer on the way, and one that failed may have been charged. But whatever the first caller saw, a
 * second call is never needed without a question: had the answer arrived there would be nothing left to call
 * for, and had it not, it is unknown and must be asked for. So the sentence can be judged by the account alone.
 *
 * To send the same key again is safe with a processor that honours keys. So this rule applies only where `levels` names
 * it: because the target file asks for it, or because its processor ignores keys.
 */
import type { Call } from "../../model/run/account.ts";
import type { History } from "../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation, withoutGroundTruth } from "../../model/run/invariant.ts";
import type { Contract } from "../../model/target/contract.ts";
import { keepsDeclines } from "../evidence/declines.ts";
import { nothingRemembered, rememberedReferences } from "../evidence/reference-use.ts";
import { name } from "../evidence/responses.ts";

export const noBlindReexecution = {
  id: "no-blind-reexecution",
  level: "info",
  statement: "Between two calls to the processor for one operation it was asked what became of the first",

  check(history: History) {
    if (!history.downstream.known) return withoutGroundTruth(history.downstream);
    if (history.contract.levels["no-blind-reexecution"] === undefined) {
      return {
        result: "skip",
        reason: "the processor honours keys, and contract.levels does not ask for this rule",
        excused: true,
      };
    }
    const violations: Violation[] = [];
    let checked = 0;
    for (const { reference, attempts, requests } of rememberedReferences(history)) {
      // Of several requests with one reference each calls on its own.
      if (requests > 1) continue;
      const calls = history.downstream.value.get(reference)?.calls ?? [];
      if (!calls.some(({ kind }) => kind === "charge")) continue;
      checked += 1;
      const blind = firstBlind(history.contract, calls);
      if (blind === undefined) continue;
      violations.push(
        violation(attempts, {
          message: `the processor was called again for ${reference} without being asked before what became of the earlier call: ${calls.map(words).join(", ")}; attempts ${attempts.slice(0, 8).map(name).join(", ")}`,
          expected: "a status query before the second call",
          actual: `a second call, ${blind.result}, after the first`,
        }),
      );
    }
    return verdictOf(checked, violations, nothingRemembered(history, "the processor was never called"));
  },
} as const satisfies Invariant;

/** A target that may try again after a decline knows what became of the declined call. */
function isLeftOpen(contract: Contract, before: Call | undefined): boolean {
  return before !== undefined && (before.result !== "declined" || keepsDeclines(contract));
}

/**
 * The first call for which no question is left: each serves for one. It need not stand between the two calls. The account
 * notes a call when it is decided, and what is sent over two connections may be read in either order.
 */
function firstBlind(contract: Contract, calls: readonly Call[]): Call | undefined {
  let questions = 0;
  let before: Call | undefined;
  for (const call of calls) {
    if (call.kind === "query") {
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

function words({ kind, result }: Call): string {
  return kind === "query" ? `query ${result}` : `call ${result}`;
}
