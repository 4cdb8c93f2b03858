/**
 * Finds the strings in a text that can identify an operation: Idemproof's markers, UUIDs, hashes, and other long ids.
 */
import { unescape as decoded } from "node:querystring";
import { UUID } from "../../model/text/ids.ts";
import type { Incoming } from "../processor/processor-server.ts";

const WORDS = new RegExp(`ip[0-9a-f]{8}-[0-9a-fw][0-9a-f]{15}|${UUID}|[a-z0-9]{12,}`, "g");
/**
 * Only this much text is searched. A call or a response may carry a large document, and ids are usually near the start.
 */
const CHARACTERS_MAX = 256 * 1024;
const NAMES_MAX = 200;
const NEW_NAMES_MAX = 8;
/** These headers are not searched, because they identify the connection, the target, or an earlier call. */
const OTHER_HEADERS = /^(host|authorization|cookie|user-agent|content-.*|x-stripe-client-.*)$/;

/**
 * Returns the ids in lower case. Plain numbers are left out, because two operations can share a time or an amount by
 * chance.
 */
export function namesInText(text: string): readonly string[] {
  const words = text.slice(0, CHARACTERS_MAX).toLowerCase().match(WORDS) ?? [];
  return [...new Set(words.filter((word) => /\d/.test(word) && /[a-z-]/.test(word)))].slice(0, NAMES_MAX);
}

/** Whether a name from `namesInText` is an operation's marker. */
export function isMarker(name: string): boolean {
  return /^ip[0-9a-f]{8}-/.test(name);
}

/**
 * The ids in a response that are not in `known`, such as a payment's charge id. A later call may refer to only one of
 * them.
 */
export function newNamesIn(response: string | Buffer, known: readonly string[]): string {
  const names = namesInText(String(response)).filter((name) => !known.includes(name));
  return names.slice(0, NEW_NAMES_MAX).join(" ");
}

export function namesInCall({ path, query, headers }: Incoming, body: string): readonly string[] {
  const values = Object.entries(headers).flatMap(([name, value]) => (OTHER_HEADERS.test(name) ? [] : [value]));
  // Remove JSON escapes. Otherwise the `n` of an escaped line break would become part of the next id.
  return namesInText(decoded([path, query, ...values, body].join(" ")).replaceAll(/\\[nrt]/g, " "));
}
