/** Finds the error code in a response, so that a contract can tell it from other responses with the same status. */
import { fieldText } from "../../core/field.ts";
import type { ResponsePattern } from "./contract.ts";
import type { Responded } from "./operation.ts";

/** JSON pointers at which APIs put their error code, most specific first. */
const PLACES = [
  "/code",
  "/error/code",
  "/errors/0/code",
  "/errors/0/extensions/code",
  "/errorCode",
  "/error_code",
  "/error",
  "/message",
  "/type",
];

/** Returns null if the body has no error code, or only a message that may differ for each request. */
export function errorCodeOf({ status, body }: Responded): ResponsePattern | null {
  for (const pointer of PLACES) {
    const value = fieldText(body.text, pointer);
    if (value === null || value === String(status) || /^(bad request|conflict|unprocessable \w+)$/i.test(value))
      continue;
    if (/^\D{0,80}\d{0,6}$/.test(value) && value !== "") return { status, pointer, value };
  }
  return null;
}
