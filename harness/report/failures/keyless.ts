/** What a report knows of actions without a key: `once`, `scheduled`, and `race`. Their words never name a client's key. */
import { z } from "zod";
import { KEYLESS_KINDS, keylessKindOf } from "../../model/run/related.ts";

/** What a failed trial shows. It was observed, and is no cause. */
const SYMPTOMS = [
  /** It has more than one clean run leaves. */
  "repeated",
  /** Without a fault, at most one request was accepted, and the others were refused. Still it has too much. */
  "refusal-took-effect",
  /** A duplicate was told that the work is done while the first request was in flight, and that one then failed. */
  "done-too-early",
  /** After a fault, a request or a run was accepted, and an effect is missing. */
  "unfinished",
  /** After a fault, no retry was accepted, and an effect is missing. */
  "given-up",
  "too-many-winners",
  "wrong-end",
] as const;

export type Symptom = (typeof SYMPTOMS)[number];

export const reportedAction = z.strictObject({
  kind: z.enum(KEYLESS_KINDS),
  /** Left out for a violation of the owner's rules. */
  symptom: z.enum(SYMPTOMS).optional(),
});

export type ReportedAction = z.output<typeof reportedAction>;

export function isKeylessScenario(id: string): boolean {
  return keylessKindOf(id) !== undefined;
}

export function isKeylessKind(kind: string): boolean {
  return KEYLESS_KINDS.some((one) => one === kind);
}
