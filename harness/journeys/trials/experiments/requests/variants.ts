/** Copies of a recorded request with one thing changed: its user, its key, or its object. */

import { bodyTextOf, changed, headersOf, withReplaced } from "../../../../http/actions/request/exact-request.ts";
import { NEW_KEY } from "../../../../model/run/key-use.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { keepChangedSecrets, keepSecretsOf } from "../../../../service/recorded-secrets.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { textOf } from "../../../play/service/renaming.ts";
import { isCredentialOf } from "../../../record/credential-headers.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { withFreshKey } from "../../keys/key-place.ts";
import { nudged } from "./other-values.ts";

/** Limits how many other users of the test are tried as the second user. */
const USERS_MAX = 2;
/** The number of a new key that neither a series of requests nor a counting client has used. */
export const UNUSED_KEY = 99;

export interface OfOtherUser extends FixedRequest {
  /** The recorded request from which the credentials were copied. */
  readonly donor: JourneyRequest;
}

/** Copies the request with the credentials of other recorded requests. The payload and the idempotency key stay the same. */
export function asOtherUsers(one: JourneyRequest, all: readonly JourneyRequest[]): readonly OfOtherUser[] {
  const own = credentialsOf(one);
  const near = (one.nearUsers ?? []).map((headers, at) => {
    const request = changed(one.request, { headers });
    keepSecretsOf({ headers: request.headers });
    return { ...one, name: `its test #${at + 1}`, request };
  });
  const others = new Map([...all, ...near].map((other) => [String(credentialsOf(other)), other]));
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
  // The header of a key may be named like a credential, as `X-Request-Key` is.
  const isKept = (name: string): boolean =>
    !isCredentialOf(user, name) || (user.key !== undefined && user.request.headers[name.toLowerCase()] === user.key);
  const headers = [...headersOf(request).filter(([name]) => isKept(name)), ...credentialsOf(user)];
  return changed(request, { headers });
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
  const key = /^(0|[1-9]\d{0,14})$/.test(one.key)
    ? String(Number(one.key) + number)
    : nudged(one.key.slice(0, -2)) + digits;
  return withKey(one, number === 1 ? NEW_KEY : `with new key ${number}`, key);
}

export function withKey(one: JourneyRequest, words: string, key: string): FixedRequest {
  const { request, key: old = "" } = one;
  // A small number may also be an id or an amount, so it changes only in the key's own place.
  const inPlace = /^\d+$/.test(old) ? withFreshKey(request, old, key) : request;
  return { ...copyOf(one, words, inPlace === request ? withReplaced(request, old, key) : inPlace), key };
}

export function copyOf(original: JourneyRequest, words: string, unsigned: HttpRequest): FixedRequest {
  const { name, route, response, tookMs, dependencies, onceBy, key, idFields = [], sign, callerHeaders } = original;
  const request = sign?.(unsigned) ?? unsigned;
  // Register the copy's secrets for redaction, because a modified secret reveals all but one character of the real one.
  keepSecretsOf({ url: request.path, headers: request.headers, body: bodyTextOf(request) });
  keepChangedSecrets(textOf(original.request), textOf(request));
  return {
    name: `${name} ${words}`,
    route,
    request,
    response,
    tookMs,
    dependencies,
    onceBy,
    key,
    idFields,
    ...(original.amountFields && { amountFields: original.amountFields }),
    ...(sign && { sign }),
    ...(callerHeaders && { callerHeaders }),
  };
}

export function credentialsOf(one: Pick<JourneyRequest, "request" | "key" | "callerHeaders">) {
  return headersOf(one.request).filter(([name, value]) => isCredentialOf(one, name) && value !== one.key);
}
