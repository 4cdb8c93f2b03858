/** Reads and replaces the values in a request of a suite. All other bytes stay as the test sent them. */
import { isUtf8 } from "node:buffer";
import { type Slot, withSlots } from "../../actions/slots.ts";
import type { Sample } from "../../detect/sample.ts";
import type { SentRequest } from "../../model/run/suite-requests.ts";

/** Returns the new value, or undefined to keep the old one. */
type Change = (slot: Slot) => string | undefined;

const FIXED_HEADER = /^(host|connection|user-agent|accept.*|content-.*)$/;
const COOKIE = /(?<=(?:^|; ?)([^=; ]+)=)[^;]+/g;
const FORM_PART = /(?<=; name="([^"]+)"\r\n\r\n).+(?=\r\n)/g;
const JWT_CLAIMS = /(?<=^eyJ[\w-]+\.)eyJ[\w-]+(?=\.)/;
const EMPTY: Sample = { method: "GET", path: "", headers: {}, body: "" };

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
  const inHeader = (name: string, text: string): string => {
    if (name === "cookie")
      return text.replace(COOKIE, (value, cookie) => change({ kind: "header", name: cookie, value }) ?? value);
    if (FIXED_HEADER.test(name)) return text;
    return withSlots({ ...EMPTY, headers: { [name]: text } }, change).headers[name] ?? text;
  };
  const [, type = ""] = request.headers.find(([name]) => name === "content-type") ?? [];
  return {
    ...request,
    path: withSlots({ ...EMPTY, path: request.path }, change).path,
    headers: request.headers.map(([name, text]) => [name, inHeader(name, text)]),
    body: inBody(Buffer.from(request.body, "base64"), type, change).toString("base64"),
  };
}

function inBody(bytes: Buffer, type: string, change: Change): Buffer {
  if (type.includes("multipart")) {
    const inPart = (value: string, name: string) => change({ kind: "field", name, value }) ?? value;
    return Buffer.from(bytes.toString("latin1").replace(FORM_PART, inPart), "latin1");
  }
  if (!isUtf8(bytes)) return bytes;
  if (type.includes("urlencoded")) return Buffer.from(withSlots({ ...EMPTY, path: `?${bytes}` }, change).path.slice(1));
  return Buffer.from(withSlots({ ...EMPTY, body: String(bytes) }, change).body);
}

/**
 * Replaces values in the claims of a JWT, because a test may build its own token with a user id. A changed token needs
 * a new signature.
 */
function withClaims(token: string, change: Change): string | undefined {
  const [encoded] = JWT_CLAIMS.exec(token) ?? [];
  if (encoded === undefined) return undefined;
  const body = Buffer.from(encoded, "base64url").toString();
  const named: Change = (slot) => change(/^(sub|id)$/.test(slot.name) ? { ...slot, name: "user_id" } : slot);
  const claims = withSlots({ ...EMPTY, body }, named).body;
  return claims === body ? undefined : token.replace(encoded, Buffer.from(claims).toString("base64url"));
}
