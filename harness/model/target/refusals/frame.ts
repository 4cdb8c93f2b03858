/** Finds the fields that a service puts around each response, such as a code, a message, or a trace id. They are no part of a result. */

import type { Responded } from "../operation.ts";
import { CONTAINER, filledIn, isOk, isUsualYes } from "./samples.ts";

const TOKEN = /^(?=.*\d)[\w:.-]{12,}$/;

/** `refusals` are the responses to requests that did nothing, so an id that is new in each of them names an attempt. */
export function frameOf(success: Responded, refusals: readonly Responded[]): readonly string[] {
  if (refusals.length === 0) return [];
  const inner = refusals.filter(isOk);
  return [...filledIn(success)].flatMap(([pointer, value]) => {
    const values = [value, ...refusals.map((one) => filledIn(one).get(pointer) ?? "")];
    // An error may have an `id` of its own, where a success has that of its object.
    const isTrace =
      values.every((one) => TOKEN.test(one)) && new Set(values).size === values.length && !/\/id$/.test(pointer);
    const isLabel = value !== CONTAINER && (isUsualYes(value) || !/\d/.test(value));
    const isOfEnvelope = isLabel && inner.length > 0 && inner.every((one) => filledIn(one).has(pointer));
    return isTrace || isOfEnvelope ? pointer : [];
  });
}
