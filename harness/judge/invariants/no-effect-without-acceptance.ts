/** Finds ghost effects: every attempt of an operation was rejected, but it still took effect or was charged. */

import { counted } from "../../core/counted.ts";
import type { History } from "../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation, withoutGroundTruth } from "../../model/run/invariant.ts";
import { acceptanceByReference } from "../evidence/acceptance.ts";
import { jobOf } from "../evidence/jobs.ts";
import { withoutPromisedRejection } from "../evidence/other-payload.ts";
import { name } from "../evidence/responses.ts";
import { heldOf } from "../evidence/took-effect.ts";

export const noEffectWithoutAcceptance = {
  id: "no-effect-without-acceptance",
  level: "must",
  statement: "If the client's request was rejected, the operation has no effect",

  check(history: History) {
    const { effects } = history;
    if (!effects.known && !effects.absent) return withoutGroundTruth(effects);
    const violations: Violation[] = [];
    let checked = 0;
    for (const [reference, { allowed, rejections }] of acceptanceByReference(history)) {
      const held = rejections.length === 0 ? [] : heldOf(history, rejections, [reference]);
      if (held.length === 0) continue;
      checked += 1;
      const ghost = held.find(({ count }) => count > allowed);
      if (ghost === undefined) continue;
      const { count, what, where } = ghost;
      const hasFailed = rejections.some((one) => jobOf(history, one)?.ending === "failed");
      violations.push(
        violation(rejections, {
          kind: hasFailed ? "effect-of-failed-job" : "effect-of-refused-request",
          count: { noun: what, found: count, due: allowed },
          message:
            `${rejections.slice(0, 8).map(name).join(", ")} ${hasFailed ? "led to a failed job for" : "rejected"} ` +
            `${reference}, but Idemproof found ${counted(count, what)} of it in ${where}`,
          expected: `at most ${counted(allowed, what)}`,
          actual: `${counted(count, what)} in ${where}`,
        }),
      );
    }
    if (checked === 0 && !effects.known) return withoutGroundTruth(effects);
    const excuse = checked === 0 ? withoutPromisedRejection(history) : null;
    return excuse ?? verdictOf(checked, violations, "no operation was rejected in all its attempts");
  },
} as const satisfies Invariant;
