/**
 * A Standard Webhooks secret without `whsec_` can be read in two ways. The specification's libraries decode it as
 * base64, and other receivers use its text. If both are possible, only a request to the receiver shows which is right.
 */
import { onceFor } from "../../../core/once-for.ts";
import type { Sign } from "../../../model/target/signature.ts";

const BASE64 = /^[A-Za-z0-9+/]{2,}={0,2}$/;

/**
 * Maps each `sign` setting to a copy with the detected secret encoding. All environments of a run share the same `sign`
 * object.
 */
const readings = new WeakMap<Sign, Sign>();

/** Returns `sign` with the secret encoding that the receiver uses, or unchanged if the encoding is unknown. */
export function signAsRead(sign: Sign): Sign {
  return readings.get(sign) ?? sign;
}

/**
 * Finds out, only once, which encoding of the secret the receiver accepts. `isAccepted` sends a request that is signed
 * with `signAsRead`.
 */
export const learnSecret = onceFor(tryReadings);

async function tryReadings(sign: Sign, isAccepted: () => Promise<boolean>): Promise<void> {
  if (sign.scheme !== "standard-webhooks" || sign.secretEncoding || !BASE64.test(sign.secret.trim())) return;
  const base64: Sign = { ...sign, secretEncoding: "base64" };
  // Try each encoding twice, because the first requests may reach a service that is still starting.
  for (const reading of [sign, base64, sign, base64]) {
    readings.set(sign, reading);
    if (await isAccepted()) return;
  }
  readings.delete(sign);
}
