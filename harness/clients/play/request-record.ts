/** What the history keeps of a client's request. */

import type { Place } from "../../model/client/client.ts";
import type { ClientRequest } from "../../model/client/client-history.ts";
import type { Contract } from "../../model/target/contract.ts";
import { isMalformed } from "../../model/target/malformed-key.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { digestOf, type KeyedRequest } from "../../service/processor/keyed-request.ts";
import type { Handled } from "./counterpart.ts";

/**
 * The most body fields to record. They only name the field that a retry changed, because the fingerprint covers the
 * whole body.
 */
const FIELDS_MAX = 40;
/** Longer texts are shortened in the history. The limit is above the length of any key that an API accepts. */
const TEXT_CHARACTERS_MAX = 300;
const LIKE_A_KEY = /idempot|(request|client)[-_]?token|(paypal|repeatability)-request-id/i;

export function requestRecord(
  request: KeyedRequest,
  { reaction, kind, hasEffect, disturbance, apiAnswers }: Handled,
  contract: Contract,
): Omit<ClientRequest, "id" | "life" | "arrivedAt" | "answeredAt"> {
  const { key, reference, fields, incoming } = request;
  const reply = typeof reaction === "string" || incoming.left.aborted ? null : reaction;
  const seconds = String(reply?.headers["retry-after"]);
  const keyElsewhere = key === null ? likeAKey(request) : null;
  return {
    route: routeOf(request),
    key: key && kept(key),
    ...(key && isMalformed(contract, key) ? { isMalformed: true } : {}),
    ...(keyElsewhere !== null && { keyElsewhere }),
    reference: reference && kept(reference),
    fingerprint: fingerprintOf(request),
    fields: Object.fromEntries([...fields].slice(0, FIELDS_MAX).map(([name, value]) => [kept(name), digestOf(value)])),
    disturbance,
    answer: reply === null ? "unanswered" : kind,
    status: reply?.status ?? null,
    retryAfterMs: /^\d+$/.test(seconds) ? Number(seconds) * 1000 : null,
    hasEffect,
    ...(apiAnswers !== undefined && { apiAnswers }),
  };
}

/**
 * The method and path, with ids replaced by `*`. A path segment with a digit counts as an id, unless it is a version
 * such as `v2`.
 */
export function routeOf({ incoming: { method, path } }: KeyedRequest): string {
  const parts = path.split("/").map((part) => (/\d/.test(part) && !/^(v\d+|oauth2)$/.test(part) ? "*" : part));
  return kept(`${method} ${parts.join("/")}`);
}

export function fingerprintOf({ digests: { endpoint, query, body } }: KeyedRequest): string {
  return digestOf([endpoint, query, body]);
}

function kept(whole: string): string {
  const text = withoutEnvironment(whole);
  return text.length <= TEXT_CHARACTERS_MAX ? text : `${text.slice(0, TEXT_CHARACTERS_MAX)}…${digestOf(text)}`;
}

function likeAKey({ incoming, fields }: KeyedRequest): Place | null {
  const header = Object.keys(incoming.headers).find((name) => LIKE_A_KEY.test(name));
  if (header !== undefined) return { header };
  const body = [...fields.keys()].find((pointer) => LIKE_A_KEY.test(pointer));
  return body === undefined ? null : { body: kept(body) };
}
