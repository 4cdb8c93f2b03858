/**
 * Builds a second request from a recorded one, as a client would. Rivals, flows, and the search of states all use it,
 * and only choose the values. variants.ts has the numbered copies, which are exact edits so that a saved trial can find
 * them again.
 */

import { replyOf, requestFor, takenText, type UserValues } from "../../../../http/actions/action.ts";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { exactRequest } from "../../../../http/actions/request/exact-request.ts";
import type { HttpRequest, Responded } from "../../../../model/target/operation.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { Recording } from "../rivals/recording.ts";
import { copyOf, withCredentialsOf, withNewKey } from "./variants.ts";

interface Client {
  /**
   * The name of any recorded request of the customer to act as. A copied request gets this customer's credentials if
   * the original came from the same customer as the request `replaces`.
   */
  readonly customerOf?: string | undefined;
  readonly replaces?: JourneyRequest | undefined;
  /** Set if the copy needs a new idempotency key. If `textOf` keeps the old key, a new one is made from this number. */
  readonly keyNumber: number | undefined;
  textOf(use: Use): string;
  /** Whether a response gave this value to the client, although the value came from no response in the recording. */
  isGiven?(use: Use): boolean;
  /** Edits the finished copy. If this is set, the copy is signed again even if it has not changed. */
  edit?(copy: JourneyRequest): HttpRequest;
}

/** Copies a recorded request with this client's values. Returns the recorded request itself if no value differs. */
export function clientCopyOf(recording: Recording, recorded: JourneyRequest, client: Client): JourneyRequest {
  const { customerOf, replaces = recorded, keyNumber, textOf, edit } = client;
  const customer = customerOf && recording.haveOneCustomer(recorded, replaces) && recording.named(customerOf);
  const filled = filledRequest(recording, recorded, textOf);
  const request = customer
    ? withCredentialsOf({ ...customer, request: filledRequest(recording, customer, textOf) }, filled)
    : filled;
  const ofKey = recording.actionOf(recorded).uses.find((one) => one.recorded === recorded.key);
  const copy = { ...recorded, request, key: ofKey ? textOf(ofKey) : recorded.key };
  if (edit) copy.request = edit(copy);
  const isIssued = ofKey !== undefined && ("source" in ofKey.variable || client.isGiven?.(ofKey));
  // The code above does not renew an idempotency key that is a small number or part of a header. Renew it here.
  const hasOldKey = copy.key !== undefined && copy.key === recorded.key && !isIssued;
  if (keyNumber !== undefined && hasOldKey) return { ...recorded, ...withNewKey(copy, keyNumber) };
  return request === recorded.request && !edit ? recorded : { ...recorded, ...copyOf(copy, "again", copy.request) };
}

/** Lists the values that a client may renew: the key, the credentials, and values that no earlier request has sent. */
export function renewableValuesOf(recording: Recording, request: JourneyRequest) {
  return recording.actionOf(request).uses.flatMap((use) => {
    const { variable } = use;
    if (!("kind" in variable)) return [];
    const isKey = use.recorded === request.key;
    const isCredential = variable.kind !== "constant" && recording.credentialsOf(request).includes(use);
    const isFirst = variable.firstStep === recording.before(request).length;
    return isKey || isCredential || isFirst ? { ...use, variable, isKey, isCredential } : [];
  });
}

/** Adds to `values` the values of this response that later requests send, such as a new id or a token. */
export function takeValues(recording: Recording, sent: JourneyRequest, response: Responded, values: UserValues): void {
  for (const taken of recording.actionOf(sent).takes) {
    const value = takenText(replyOf(response), taken);
    if (value !== null) values.set(taken, value);
  }
}

export function filledRequest(recording: Recording, recorded: JourneyRequest, textOf: Client["textOf"]): HttpRequest {
  const action = recording.actionOf(recorded);
  if (action.uses.every((use) => textOf(use) === use.recorded)) return recorded.request;
  const values = new Map(action.uses.map((use) => [use.variable, textOf(use)]));
  const { method, path, headers, body, exact } = requestFor(action, values) ?? recorded.request;
  return exactRequest(method, path, Object.entries(headers), exact?.body ?? Buffer.from(body));
}
