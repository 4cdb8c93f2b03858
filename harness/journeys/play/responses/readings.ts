/**
 * Classifies a response as a success, a refusal, or unknown.
 * The recorded response shows what a success looks like on this route.
 */

import { onceFor } from "../../../core/once-for.ts";
import { bodyFields } from "../../../model/client/request-fields.ts";
import { wholeText } from "../../../model/run/response-values.ts";
import type { OnceBy, Reading, ReadResponse } from "../../../model/run/route-facts.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import type { ResponseFields } from "../../../model/run/trace-ids.ts";
import { isVolatileField } from "../../../model/run/trace-ids.ts";
import { OF_AN_ATTEMPT, SAYS_NO } from "../../../model/target/english-words.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { isRedirect, pageOf } from "../../../model/target/known-responses.ts";
import type { Body } from "../../../model/target/operation.ts";
import { type Outcome, type Responded, withoutIds } from "../../../model/target/operation.ts";
import { hashed } from "../../../model/target/personal-data.ts";
import { saysInProgress } from "../../../model/target/retry-signal.ts";
import { endsEarly, hasErrorEvent } from "./streamed-events.ts";

export const ID_FIELD = /([/_](uu)?id|[a-z]I[dD])$/;
/** Matches fields that describe an attempt or its process. A name alone never excuses the id of a new row. */
export const ID_OF_A_TRY = new RegExp(`${OF_AN_ATTEMPT.source}|request|trace|instance|replica|worker`, "i");
const IDS_MAX = 8;
/** The status to assume for an error that is reported inside a 200 response without a known code. */
const PLAIN_REFUSAL = 400;
const FAILED_STATUS = /"(status|result)"\s*:\s*"(error|fail)/i;

/** A recorded request with its recorded response. */
interface Recorded {
  readonly name: string;
  readonly response: Responded;
  readonly onceBy?: OnceBy | undefined;
  readonly key?: string | undefined;
  readonly amountFields?: readonly string[];
  readonly idFields?: readonly string[];
  /** The fields that may differ in a replay: trace ids, and those that the target file lists. */
  readonly volatile?: readonly string[] | undefined;
  /** The fields that differ between two successes, such as a time. */
  readonly varyingFields?: ReadonlySet<string>;
}

/** Classifies the outcome of one attempt. `isFaulted`: a fault was injected into this attempt. */
export function readResponse(recorded: Recorded, outcome: Outcome, isFaulted: boolean): ReadResponse {
  const member = recorded.name;
  if (outcome.kind !== "responded") return { member, reading: "unknown", status: 0 };
  // A webhook sender reads only the status, so it does not retry after an error in the body of a 200.
  const isAcknowledged = recorded.onceBy === "event" && recorded.key !== undefined && outcome.status < 300;
  const read = isFaulted ? readingUnderFault(outcome, recorded) : readingOf(outcome, recorded.response);
  const reading = isAcknowledged ? "success" : read;
  const status = statusOf(outcome, recorded.response);
  return {
    member,
    reading,
    status,
    ...(status !== outcome.status && { sentStatus: outcome.status }),
    ...((reading === "success" || status < 300) && { ids: idsIn(outcome, recorded) }),
    ...(reading === "success" && status !== 202 && amountsIn(outcome, recorded)),
  };
}

export function readingOf(response: Responded, recorded: Responded): Reading {
  const [status, usual] = [statusOf(response, recorded), meantStatus(recorded)];
  if (usual >= 400 && status === usual) return "success";
  const isUnusual = (has: (one: Responded) => boolean): boolean => has(response) && !has(recorded);
  if (status >= 500 || isUnusual(saysInProgress) || isUnusual((one) => one.status === 202)) return "unknown";
  // An HTML form that is shown again, or a redirect to another page than recorded, also counts as a refusal.
  return status >= 400 || isUnusual(saysNo) || !isSamePage(response, recorded) ? "refusal" : "success";
}

function statusOf(response: Responded, recorded: Responded): number {
  const status = meantStatus(response);
  return status < 300 && hasErrorEvent(response, recorded) ? PLAIN_REFUSAL : status;
}

function readingUnderFault(response: Responded, recorded: Recorded): Reading {
  const { response: usual, onceBy } = recorded;
  const actual = readingOf(response, usual);
  const isDoubtful =
    mayHideError(response, usual) ||
    endsEarly(response, usual) ||
    (onceBy === undefined && lacksResult(response, recorded));
  return actual === "success" && isDoubtful ? "unknown" : actual;
}

/**
 * Detects an error body: a normally constant top-level field has changed,
 * and at least half of the recorded fields are missing.
 */
function lacksResult(response: Responded, { response: recorded, varyingFields }: Recorded): boolean {
  const [actual, usual] = [bodyFields(response.body.text, ""), [...bodyFields(recorded.body.text, "")]];
  const kept = usual.filter(([name]) => actual.has(name));
  const steady = kept.filter(([name]) => /^\/\w+$/.test(name) && !varyingFields?.has(name));
  return (
    2 * kept.length <= usual.length &&
    steady.some(([name, value]) => actual.get(name) !== value && actual.get(name) !== "null")
  );
}

/**
 * The fields that differ from the recorded response.
 * Empty if any field is missing, so that an error code never counts as varying.
 */
export function varyingFieldsOf(response: Responded, recorded: Responded): readonly string[] {
  const [actual, usual] = [bodyFields(response.body.text, ""), [...bodyFields(recorded.body.text, "")]];
  if (!usual.every(([name]) => actual.has(name))) return [];
  return usual.flatMap(([name, value]) => (actual.get(name) === value ? [] : name));
}

/** Whether two responses lead to the same page. A path segment that is an id in either one matches anything. */
function isSamePage(response: Responded, recorded: Responded): boolean {
  const [page = [], usual = []] = [response, recorded].map((one) => pageOf(one).split("/"));
  return (
    page.length === usual.length && page.every((part, at) => part === usual[at] || part === "*" || usual[at] === "*")
  );
}

function saysNo({ headers, body }: Responded): boolean {
  return SAYS_NO.test(`${headers["location"]} ${body.text}`) || FAILED_STATUS.test(body.text);
}

/** Whether the response may be an error that cannot be recognised: a redirect, or an HTML page with changed text. */
function mayHideError({ status, headers, body }: Responded, recorded: Responded): boolean {
  if (isRedirect(status)) return true;
  return /html/.test(headers["content-type"] ?? "") && withoutIds(body.text) !== withoutIds(recorded.body.text);
}

/** The values of a response by JSON pointer, without their quotes. */
export function valuesOf(outcome: Outcome | undefined): ResponseFields {
  return outcome?.kind === "responded" ? valuesOfBody(outcome.body) : new Map();
}

const valuesOfBody = onceFor(
  (body: Body): ResponseFields =>
    new Map(
      [...bodyFields(wholeText(body) ?? body.text, "")].map(([field, text]) => [field, text.replaceAll('"', "")]),
    ),
);

/** A known id field counts even if it is null, because a replay has then lost the id. */
function idsIn(response: Responded, { idFields = [], volatile }: Recorded): Readonly<Record<string, string>> {
  const all = [...valuesOf(response)].filter(([name]) => !isVolatileField(name, volatile));
  const named = all.filter(([name, value]) => ID_FIELD.test(name) && !ID_OF_A_TRY.test(name) && value !== "null");
  const fields = [...named.slice(0, IDS_MAX), ...all.filter(([name]) => idFields.includes(name))];
  return Object.fromEntries(fields.map(([name, value]) => [name, hashed(value)]));
}

/** Hashes the amounts of a response in a normal form, because a replay from the database may spell 10 as "10.00". */
function amountsIn(response: Responded, { amountFields = [] }: Recorded): Pick<ReadResponse, "amounts"> {
  if (amountFields.length === 0) return {};
  const fields = [...valuesOf(response)].filter(([name]) => amountFields.includes(name));
  const plain = (text: string): string => (isNumeric(text) ? String(Number(text)) : text.toLowerCase());
  return {
    amounts: Object.fromEntries(fields.map(([name, value]) => [name, hashed(plain(value))])),
  };
}
