/** Detects the signs that a recorded request is worth testing as an operation: an idempotency key, or an amount. */

import { isLogin } from "../../actions/request/routes.ts";
import { type Slot, slotsOf } from "../../actions/slots.ts";
import { isRequestId } from "../../detect/key-place.ts";
import type { Linked } from "./step.ts";

export function hasKey({ request }: Linked): boolean {
  const isKey = ({ kind, name, value }: Slot): boolean =>
    value.includes("${key}") && (kind !== "header" || !isRequestId(name));
  return !isLogin(request) && slotsOf(request).some(isKey);
}
