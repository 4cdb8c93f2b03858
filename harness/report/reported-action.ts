/**
 * The report fields for actions without a key: `once`, `scheduled`, and `race`. Their messages never mention a client's
 * key.
 */

import { z } from "zod";
import type { History } from "../model/run/history.ts";
import { KEYLESS_KINDS, type KeylessKind, keylessKindOf } from "../model/run/related.ts";

/** The observable symptoms of a failed trial. They say nothing about the cause. */
const SYMPTOMS = [
  /** The trial has more effects than one fault-free run. */
  "repeated",
  /** There are extra effects without a fault, although at most one request was accepted and the others were refused. */
  "refusal-took-effect",
  /** A duplicate got a "done" response while the first request was in flight, and the first request then failed. */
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
  /** Absent for a violation of a user-defined rule. */
  symptom: z.enum(SYMPTOMS).optional(),
});

export type ReportedAction = z.output<typeof reportedAction>;

export function isKeylessScenario(id: string): boolean {
  return keylessKindOf(id) !== undefined;
}

export function isKeylessKind(kind: string): boolean {
  return KEYLESS_KINDS.some((one) => one === kind);
}

/** Returns undefined if the history has no action without a key. */
export function actionKindIn({ related = [] }: History): KeylessKind | undefined {
  return KEYLESS_KINDS.find((kind) => related.some((group) => group.kind === kind));
}
