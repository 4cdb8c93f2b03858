/** Detects the signs that a recorded request is worth testing as an operation: an idempotency key, or an amount. */

import { isLogin } from "../../../http/actions/request/routes.ts";
import { type Slot, slotsOf } from "../../../http/actions/slots.ts";
import { isRequestId } from "../../../http/samples/key-place.ts";
import type { Linked } from "./step.ts";

export function hasKey({ request }: Linked): boolean {
  const isKey = ({ kind, name, value }: Slot): boolean =>
    value.includes("${key}") && (kind !== "header" || !isRequestId(name));
  return !isLogin(request) && slotsOf(request).some(isKey);
}
