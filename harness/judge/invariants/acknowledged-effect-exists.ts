/**
 * Finds lost operations: the client got a success, but the database has no effect, or the processor has no charge
 * although the operation needs one.
 */
import { counted } from "../../core/counted.ts";
import type { History } from "../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation, withoutGroundTruth } from "../../model/run/invariant.ts";
import { acknowledgementsByReference } from "../evidence/acknowledgement.ts";
import { name } from "../evidence/responses.ts";
import { heldOf } from "../evidence/took-effect.ts";

export const acknowledgedEffectExists = {
  id: "acknowledged-effect-exists",
  level: "must",
  statement: "If a request got a success response, its operation took effect",

  check(history: History) {
    const { effects } = history;
    if (!effects.known && !effects.absent) return withoutGroundTruth(effects);
    const violations: Violation[] = [];
    let checked = 0;
    for (const [reference, { witnesses, references }] of acknowledgementsByReference(history)) {
      const held = heldOf(history, witnesses, references);
      if (held.length === 0) continue;
      checked += 1;
      const lacking = held.find(({ count }) => count < witnesses.length);
      if (lacking === undefined) continue;
      const { count, what, where } = lacking;
      violations.push(
        violation(witnesses, {
          harm: "lost",
          kind: what === "charge" ? "missing-charge" : "missing-effect",
          count: { noun: what, found: count, due: witnesses.length },
          message:
            `${reference} got a success response in ${witnesses.map(name).join(", ")}, but Idemproof found ` +
            `${counted(count, what)} of it in ${where}`,
          expected: counted(witnesses.length, what),
          actual: `${counted(count, what)} in ${where}`,
        }),
      );
    }
    if (checked === 0 && !effects.known) return withoutGroundTruth(effects);
    return verdictOf(checked, violations, "no operation got a success response");
  },
} as const satisfies Invariant;
