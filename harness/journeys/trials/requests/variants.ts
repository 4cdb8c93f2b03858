/** Copies of a recorded request with one thing changed: its user, its key, or its object. */

import { NEW_KEY } from "../../../model/run/key-use.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { isSecretHeader } from "../../../model/target/secret-names.ts";
import { keepSecretsOf } from "../../../runner/sending/recorded-secrets.ts";
import type { FixedRequest } from "../../play/play.ts";
import { changedRows } from "../../play/state/checkpoint.ts";
import { bodyTextOf, changed, fieldsOf, headersOf, withReplaced } from "../../record/exact-request.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { nudged } from "./other-values.ts";

const USERS_MAX = 2;

export interface OfOtherUser extends FixedRequest {
  /** The recorded request from which the credentials were copied. */
  readonly donor: JourneyRequest;
}

/** Copies the request with the credentials of other recorded requests. The payload and the idempotency key stay the same. */
export function asOtherUsers(one: JourneyRequest, all: readonly JourneyRequest[]): readonly OfOtherUser[] {
  const own = credentialsOf(one);
  const others = new Map(all.map((other) => [String(credentialsOf(other)), other]));
  const names = (pairs: typeof own): string => String(pairs.map(([name]) => name.toLowerCase()).sort());
  return [...others]
    .filter(([text, other]) => text !== String(own) && names(credentialsOf(other)) === names(own))
    .slice(-USERS_MAX)
    .map(([, donor]) => ({
      ...copyOf(one, `as the user of ${donor.name}`, withCredentialsOf(donor, one.request)),
      donor,
    }));
}

export function withCredentialsOf(user: JourneyRequest, request: HttpRequest): HttpRequest {
  const headers = [...headersOf(request).filter(([name]) => !isCredential(name)), ...credentialsOf(user)];
  return changed(request, { headers });
}

/** Copies the request with idempotency keys that earlier requests used on another URL or for another user. */
export function withUsedKeys(one: JourneyRequest, all: readonly JourneyRequest[]): readonly FixedRequest[] {
  const scopeOf = (other: JourneyRequest): string => `${other.request.path} ${credentialsOf(other)}`;
  return all
    .slice(0, all.indexOf(one))
    .filter((other) => other.onceBy === one.onceBy && other.key !== one.key && scopeOf(other) !== scopeOf(one))
    .slice(-USERS_MAX)
    .flatMap(({ name, key }) => (key ? withKey(one, `with the key of ${name}`, key) : []));
}

export function haveOneUser(one: JourneyRequest, other: JourneyRequest): boolean {
  return String(credentialsOf(one)) === String(credentialsOf(other));
}

/**
 * Copies the request with its nth new idempotency key, counted from 1. A request without a key is returned unchanged.
 * Unlike `freshKey`, this keeps a short key short, because it may be a number or an id in a path.
 */
export function withNewKey(one: JourneyRequest, number: number): FixedRequest {
  if (one.key === undefined) return one;
  const digits = String(number).padStart(2, "0");
  const key = nudged(one.key.slice(0, -2)) + digits;
  return withKey(one, number === 1 ? NEW_KEY : `with new key ${number}`, key);
}

/**
 * Rewrites `other` to act on the row that `one` changes.
 * Undefined unless the two requests address different rows of one table.
 */
export function aimedAt(one: JourneyRequest, other: JourneyRequest): FixedRequest | undefined {
  const [ours, theirs] = [namedRows(one), namedRows(other)];
  for (const { place, id } of other.isSigned ? [] : theirs) {
    const own = ours.find((row) => row.place === place && row.id !== id);
    if (own === undefined) continue;
    const parts = other.request.path.split("/");
    // If the id is in the path, replace it only there, because a small id may equal an amount in the body.
    const request = parts.includes(id)
      ? changed(other.request, { path: parts.with(parts.lastIndexOf(id), own.id).join("/") })
      : withReplaced(other.request, id, own.id);
    return copyOf(other, "for the same object", request);
  }
  return undefined;
}

/** Lists the rows that a request changes, each with the value in its path or body that identifies the row. */
function namedRows({ request, before, settled }: JourneyRequest): readonly { place: string; id: string }[] {
  const values = new Set([...request.path.split(/[/?]/), ...fieldsOf(request).values()]);
  return changedRows(before, settled).flatMap(({ place, table, before: row = {} }) =>
    Object.entries(row).flatMap(([column, id]) => {
      const canNameRow = table.key.includes(column) || !isNumeric(id);
      return id && values.has(id) && canNameRow ? { place: `${place}.${column}`, id } : [];
    }),
  );
}

export function withKey(one: JourneyRequest, words: string, key: string): FixedRequest {
  return { ...copyOf(one, words, withReplaced(one.request, one.key ?? "", key)), key };
}

export function copyOf(
  { name, route, response, tookMs, dependencies, onceBy, key, idFields = [] }: JourneyRequest,
  words: string,
  request: HttpRequest,
): FixedRequest {
  // Register the copy's secrets for redaction, because a modified secret reveals all but one character of the real one.
  keepSecretsOf({ url: request.path, body: bodyTextOf(request) });
  return { name: `${name} ${words}`, route, request, response, tookMs, dependencies, onceBy, key, idFields };
}

export function credentialsOf({ request }: JourneyRequest) {
  return headersOf(request).filter(([name]) => isCredential(name));
}

function isCredential(header: string): boolean {
  return isSecretHeader(header) || /^x-.*(tenant|user|account|org|customer|merchant)/i.test(header);
}
