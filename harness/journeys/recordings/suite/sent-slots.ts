/** The slots of a suite's request. Each cookie, and each claim of a JWT, is a slot of its own. */
import { isUtf8 } from "node:buffer";
import { type Change, COOKIE_VALUE, type Slot, withWireSlots } from "../../../http/actions/slots.ts";
import type { Sample } from "../../../http/samples/sample.ts";
import type { SentRequest } from "../../../model/run/suite-requests.ts";
import { JWT } from "../../../model/text/jwt.ts";

const LEADING_JWT = new RegExp(`^${JWT.source}`);

export function sampleOf({ method, path, headers, body }: SentRequest): Sample {
  return { method, path, headers: Object.fromEntries(headers), body: Buffer.from(body, "base64").toString() };
}

export function sentSlotsOf(request: SentRequest): readonly Slot[] {
  const slots: Slot[] = [];
  withSentSlots(request, (slot) => void slots.push(slot));
  return slots;
}

export function withSentSlots(request: SentRequest, ofSlot: Change): SentRequest {
  const change: Change = (slot) => ofSlot(slot) ?? withClaims(slot.value, ofSlot);
  const bytes = Buffer.from(request.body, "base64");
  const encoding = isUtf8(bytes) ? "utf8" : "latin1";
  const { path, headers, body } = withWireSlots({ ...request, body: bytes.toString(encoding) }, (slot) =>
    slot.kind === "header" && slot.name === "cookie"
      ? slot.value.replace(COOKIE_VALUE, (value, name) => change({ ...slot, name, value }) ?? value)
      : change(slot),
  );
  return { ...request, path, headers, body: Buffer.from(body, encoding).toString("base64") };
}

/**
 * Replaces values in the claims of a JWT, because a test may build its own token with a user id. A changed token needs
 * a new signature.
 */
function withClaims(token: string, change: Change): string | undefined {
  const [, , encoded] = LEADING_JWT.exec(token) ?? [];
  if (encoded === undefined) return undefined;
  const body = Buffer.from(encoded, "base64url").toString();
  const named: Change = (slot) => change(/^(sub|id)$/.test(slot.name) ? { ...slot, name: "user_id" } : slot);
  const claims = withWireSlots({ path: "", headers: [], body }, named).body;
  return claims === body ? undefined : token.replace(encoded, Buffer.from(claims).toString("base64url"));
}
