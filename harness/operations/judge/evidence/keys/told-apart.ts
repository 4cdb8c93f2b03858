/**
 * Decides whether the service distinguishes a look-alike value from the default, such as 10.4 from 10, or "Book" from
 * "book". It may not, if it rounds numbers or trims text. It does if a separate request with that value shows it
 * unchanged in the response or the database.
 */

import { fieldIn, isPattern } from "../../../../core/field.ts";
import { parseJson } from "../../../../core/json.ts";
import type { History, OperationRecord, Recorded } from "../../../../model/run/history.ts";
import { excusedSkip, type Verdict } from "../../../../model/run/invariant.ts";
import { hasResponse, isSuccess } from "../../../../model/run/responses.ts";
import { isForOtherEndpoint } from "../../../../model/target/delivery.ts";
import { hasSpoiledItem } from "../../../../model/target/invalid-item.ts";
import { type Attempt, hasSharedText, type Payload } from "../../../../model/target/operation.ts";
import { formValue } from "../../../../model/target/payload-form.ts";
import type { VariationName } from "../../../../model/target/payload-variation.ts";
import { oncePerHistory } from "../once.ts";

/**
 * The variations that always make a different request. No correct service treats them as equal to the default value.
 */
const NEVER_EQUAL: readonly VariationName[] = ["sign", "scale", "size"];

/**
 * Whether the payload has an unusual value that Idemproof generated. The service may reject it or fail on it,
 * regardless of the key.
 */
export function isVariation(attempt: Attempt): boolean {
  const { payload } = attempt;
  return (
    variationOf(payload) !== null || hasSharedText(payload) || isForOtherEndpoint(attempt) || hasSpoiledItem(attempt)
  );
}

/**
 * Whether the service distinguishes this payload from the default one. Always true unless it has a look-alike value.
 */
export function isToldApart(history: History, { attempt }: Recorded): boolean {
  const variation = variationOf(attempt.payload);
  if (variation === null || NEVER_EQUAL.includes(variation) || history.contract.fingerprint === "raw") return true;
  return variationsShown(history).has(nameOf(attempt));
}

/** Whether one outcome field has a value that no service can take for the default one. */
export function isClearChange(payload: Payload): boolean {
  const variation = variationOf(payload);
  return payload.kind === "changed" && (variation === null || NEVER_EQUAL.includes(variation));
}

function variationOf(payload: Payload): VariationName | null {
  return payload.kind === "changed" ? (payload.variation ?? null) : null;
}

function nameOf({ endpoint, payload }: Attempt): string {
  return JSON.stringify([endpoint, payload]);
}

const variationsShown = oncePerHistory((history): ReadonlySet<string> => {
  const shown = new Set<string>();
  for (const operation of history.operations) {
    const [kind, ...others] = operation.kinds;
    if (kind === undefined || others.length > 0) continue;
    if (isShown(history, operation, kind)) shown.add(nameOf(kind));
  }
  return shown;
});

function isShown(history: History, { reference, attempts }: OperationRecord, { payload, request }: Attempt): boolean {
  const success = attempts.find((one) => isSuccess(history, one));
  if (success === undefined || !hasResponse(success) || payload.kind !== "changed") return false;
  const written = fieldIn(request.body, payload.field) ?? formValue(request.body, payload.field);
  if (written === undefined) return false;
  // Converts the fraction to a number, because forms and other text bodies hold only strings.
  const sent = payload.variation === "fraction" ? Number(written) : written;
  const { text } = success.outcome.body;
  const effects = history.effects.known ? (history.effects.value.get(reference) ?? []) : [];
  const values = [
    ...scalarsIn(parseJson(text)),
    ...(isPattern(payload.field) ? [fieldIn(text, payload.field)] : []),
    ...effects.flatMap(({ columns }) => Object.values(columns)),
  ];
  return values.some((value) => isSame(sent, value));
}

function scalarsIn(document: unknown): readonly unknown[] {
  if (typeof document !== "object" || document === null) return [document];
  return Object.values(document).flatMap(scalarsIn);
}

function isSame(sent: unknown, value: unknown): boolean {
  return typeof sent === "number" ? digitsOf(sent) === digitsOf(value) : sent === value;
}

/** Keeps only the significant digits, because 10.4 may be stored as 10.40 or, in cents, as 1040. */
function digitsOf(value: unknown): string {
  return String(value)
    .replace(/[^\d]/g, "")
    .replace(/^0+|0+$/g, "");
}

function isLong({ payload }: Attempt): boolean {
  return ["long", "very-long"].includes(variationOf(payload) ?? "");
}

/** A skip verdict if the target refused all the long texts that would have made its responses large. Otherwise null. */
export function withoutLongResponses(history: History): Verdict | null {
  const { attempts } = history;
  const isTried = attempts.length > 0 && attempts.every(({ attempt }) => isLong(attempt));
  if (!isTried || attempts.some((one) => isSuccess(history, one))) return null;
  return excusedSkip(
    "the service refused the long texts that would have made its responses large; name a request with a large " +
      "response (operations.<name>.large)",
    "no-large",
  );
}
