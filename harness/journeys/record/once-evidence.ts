/**
 * Reads the promise that a request states: a key of the contract, a name such as `Idempotency-Key`, or the form of an
 * event. The promise holds even if the service ignores it. identity/ finds keys with other names by experiment.
 */

import { fieldIn } from "../../core/field.ts";
import { snakeCased } from "../../core/snake-cased.ts";
import { bodyTextOf, fieldsOf } from "../../http/actions/request/exact-request.ts";
import type { RepeatLogs } from "../../model/run/role-evidence.ts";
import type { OnceBy } from "../../model/run/route-facts.ts";
import type { Contract } from "../../model/target/contract.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { holds } from "../play/state/checkpoint.ts";
import type { Exchanged } from "./record-test.ts";

const KEY = /idempoten|dedup|repeatability.request/;
const EVENT_HEADER = /(event|webhook|delivery|message|svix)-(id|uuid)$|-delivery$/;
const SIGNATURE = /signature|hmac|-sig$/;
/** Matches webhook routes. On other routes, a signature field may belong to a signed link or a login. */
const SIGNED_ROUTE = /hook|notif|\bipn\b/i;
export const EVENT_ROUTE = /hook|event|notif|callback|inbox|message|\bipn\b/i;

type Exchange = Pick<Exchanged, "request" | "outcome" | "before">;

export interface OnceEvidence {
  readonly onceBy: OnceBy | undefined;
  readonly key: string | undefined;
  /** The name of the key's field or header, if only an experiment has shown that it is a key. */
  readonly measuredKey?: string;
  readonly repeatLogs?: RepeatLogs;
  /** The headers that an experiment has shown to be credentials, in lower case. */
  readonly callerHeaders?: readonly string[];
  /** Only its path or its signature suggests an event. It counts as one only if the service recognises a repeat. */
  readonly isOnlyAtHook?: boolean;
  /** The measured key may also be the id of an object. */
  readonly mayNameObject?: boolean;
  /** Whether the request has a signature, so that the service would reject a modified copy. */
  readonly isSigned: boolean;
  /** The header that an experiment has shown to be a signature. */
  readonly signatureHeader?: string;
}

/** Reads the idempotency key from the header or body field that the contract names. A key in the path is not read. */
export function keyAt(request: HttpRequest, { placement }: Contract["key"]): string | undefined {
  if ("header" in placement) return request.headers[placement.header.toLowerCase()]?.replaceAll('"', "") || undefined;
  if (!("body" in placement)) return undefined;
  return (
    fieldsOf(request).get(placement.body) || String(fieldIn(bodyTextOf(request), placement.body) ?? "") || undefined
  );
}

/** Finds a request's idempotency key: where the contract puts it, or else by the names of headers and fields. */
export function onceEvidenceOf(exchanged: Exchange, route: string, contract?: Contract): OnceEvidence {
  const guessed = guessedEvidence(exchanged, route);
  const key = contract && keyAt(exchanged.request, contract.key);
  if (contract === undefined || key === undefined) return guessed;
  if (key === guessed.key) return guessed;
  return { ...guessed, key, onceBy: "header" in contract.key.placement ? "header" : "field" };
}

function guessedEvidence({ request, outcome, before }: Exchange, route: string): OnceEvidence {
  const fields = [...fieldsOf(request)].map(([pointer, value]) => [snakeCased(pointer.slice(1)), value] as const);
  const header = (name: RegExp) =>
    Object.entries(request.headers)
      .find(([one]) => name.test(one))?.[1]
      .replaceAll('"', "");
  // A value that was stored before the request is the id of an existing object, and not an idempotency key.
  const field = (name: RegExp) =>
    fields.find(([one, value]) => name.test(one) && value && !holds(before, JSON.stringify(value)))?.[1];
  const isSigned =
    header(SIGNATURE) !== undefined ||
    (SIGNED_ROUTE.test(route) && fields.some(([name]) => /^(sign|signature|hmac)$/.test(name)));
  // A client's own request may have an id and a type too, such as `credit`. An experiment decides about that id.
  const mayBeEvent = (type: string): boolean => isSigned || EVENT_ROUTE.test(route) || /[.:/]|(ed|paid)$/i.test(type);
  const hasType = fields.some(
    ([name, value]) => /^(event|event_type|topic)$/.test(name) || (name === "type" && mayBeEvent(value)),
  );
  const event =
    header(EVENT_HEADER) ?? field(/^(event|delivery|notification)_id$/) ?? (hasType ? field(/^id$/) : undefined);
  const isCreated = outcome?.kind === "responded" && outcome.status === 201;
  const isAtHook =
    /hook|callback|\bipn\b/i.test(route) &&
    request.method === "POST" &&
    !isCreated &&
    !fields.some(([name]) => /^(target_|endpoint_)?url$/.test(name)) &&
    !header(/^cookie$/) &&
    fields.some(([name]) => /id$|reference/.test(name));
  const inHeader = header(KEY);
  const inField = fields.find(([name, value]) => KEY.test(name) && value)?.[1];
  // A signature alone does not prove a webhook, because ordinary clients may sign their requests too.
  const isShown = event !== undefined || (isSigned && (hasType || EVENT_ROUTE.test(route)));
  const isEvent = isShown || isSigned || isAtHook;
  const onceBy = inHeader ? "header" : isEvent ? "event" : inField ? "field" : undefined;
  return { onceBy, key: inHeader ?? event ?? inField, isSigned, isOnlyAtHook: isEvent && !isShown };
}
