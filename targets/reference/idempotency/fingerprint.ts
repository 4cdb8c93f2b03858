/**
 * The fingerprint of a request: a hash of the fields that decide its outcome, in canonical JSON (ordered as in RFC
 * 8785). Numbers are compared by value and not by spelling, and never become floats: 10, 10.0, and 1e1 are the same
 * amount, but 9007199254740993 and 9007199254740992 are not.
 */
import { createHash } from "node:crypto";
import { type Json, JsonNumber } from "./json-value.ts";

/** All algorithms that were ever used. Never change one; add a new one instead. */
export const FINGERPRINT_VERSIONS = [1, 2] as const;
export type FingerprintVersion = (typeof FINGERPRINT_VERSIONS)[number];

/**
 * A fingerprint begins with the number of its algorithm, so that a later deployment can compare a retry by the same
 * one. Only those of the first algorithm have no number.
 */
export function fingerprintOf(fields: Json, version: FingerprintVersion = 1): string {
  switch (version) {
    case 1:
      return createHash("sha256").update(canonical(fields)).digest("hex");
    case 2:
      return `2:${createHash("sha512-256").update(canonical(fields)).digest("hex")}`;
  }
}

/**
 * Throws if a later deployment made the fingerprint by an algorithm that this one does not know. The service then
 * cannot compare the requests, so it neither replays nor executes.
 */
export function versionOf(fingerprint: string): FingerprintVersion {
  const [name, hash] = fingerprint.split(":");
  if (hash === undefined) return 1;
  const found = FINGERPRINT_VERSIONS.find((version) => String(version) === name);
  if (found === undefined) throw new Error(`This deployment does not know the fingerprint algorithm ${name}`);
  return found;
}

export function canonical(value: Json): string {
  if (value instanceof JsonNumber) return canonicalNumber(value.text);
  if (typeof value === "number") return canonicalNumber(String(value));
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const members = Object.entries(value as Record<string, Json>)
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, inner]) => `${JSON.stringify(name)}:${canonical(inner)}`);
  return `{${members.join(",")}}`;
}

/** Sign, digits without outer zeros, and a power of ten. Every spelling of a value gives the same text. */
export function canonicalNumber(text: string): string {
  const [, sign = "", whole = "", fraction = "", exponent = "0"] =
    /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? [];
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  if (digits === "") return "0";
  const significant = withoutTrailingZeros(digits);
  const power = BigInt(exponent) - BigInt(fraction.length) + BigInt(digits.length - significant.length);
  return `${sign}${significant}e${power}`;
}

/** `/0+$/` would start again at every zero, so a long body of zeros would block the service for seconds. */
function withoutTrailingZeros(digits: string): string {
  let length = digits.length;
  while (digits.charAt(length - 1) === "0") length -= 1;
  return digits.slice(0, length);
}
