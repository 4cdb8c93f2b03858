/** Finds ghost effects: every attempt of an operation was rejected, but it still took effect or was charged. */

import { counted } from "../../../core/counted.ts";
import type { History } from "../../../model/run/history.ts";
import {
  type Invariant,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { names } from "../../../model/run/responses.ts";
import { jobOf } from "../evidence/effects/jobs.ts";
import { withoutPromisedRejection } from "../evidence/keys/other-payload.ts";
import { refusalHarmOf } from "../ledger/false-refusals.ts";
import { ledgerOf } from "../ledger/ledger.ts";
import { nounOf, placeOf, windowText } from "../ledger/words.ts";

export const noEffectWithoutAcceptance = {
  id: "no-effect-without-acceptance",
  level: "must",
  statement: "If the client's request was rejected, the operation has no effect",

  check(history: History) {
    const { effects } = history;
    if (!effects.known && !effects.absent) return withoutGroundTruth(effects);
    const violations: Violation[] = [];
    let checked = 0;
    for (const entry of ledgerOf(history)) {
      const { use, allowed, rejections, refusal } = entry;
      const { reference } = use;
      if (rejections.length === 0) continue;
      // `refusal-is-true` reports a valid request that was refused after a partial effect.
      const proofs = entry.tallies.filter(({ isProof, isMain }) => isProof && (isMain || refusal === null));
      const [ghost, harm] = [proofs.find(({ least }) => least > allowed), refusalHarmOf(entry)];
      if (ghost !== undefined || proofs.some(({ isMain }) => isMain)) checked += 1;
      if (ghost === undefined || harm === undefined) continue;
      const [count, what, where] = [ghost.least, nounOf(ghost), placeOf(ghost)];
      const hasFailed = rejections.some((one) => jobOf(history, one)?.ending === "failed");
      violations.push(
        violation([...(refusal?.earlier ? [refusal.earlier] : []), ...rejections], {
          kind: hasFailed ? "effect-of-failed-job" : "effect-of-refused-request",
          count: { noun: what, found: count, due: allowed },
          harm,
          message:
            `${names(rejections)} ${hasFailed ? "led to a failed job for" : "rejected"} ` +
            `${reference}, but Idemproof found ${counted(count, what)} of it in ${where}${windowText(ghost)}`,
          ...(ghost.permit && { permit: ghost.permit }),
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
