/**
 * Classifies a response as a success, a refusal, or unknown.
 * The recorded response shows what a success looks like on this route.
 */

import { bodyFields } from "../../../model/client/request-fields.ts";
import type { OnceBy, Reading, ReadResponse } from "../../../model/run/route-facts.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import { SAYS_NO } from "../../../model/target/english-words.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { type Outcome, type Responded, withoutIds } from "../../../model/target/operation.ts";
import { hashed } from "../../../model/target/personal-data.ts";
import { saysInProgress } from "../../../model/target/retry-signal.ts";
import { isRedirect, pageOf } from "../../../runner/trials/known-responses.ts";
import { endsEarly, hasErrorEvent } from "./streamed-events.ts";

export const ID_FIELD = /([/_](uu)?id|[a-z]I[dD])$/;
const ID_OF_A_TRY = /request|trace|correlation|span|instance|replica|worker/i;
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
  /** The fields that differ between two successes, such as a time. */
  readonly varyingFields?: ReadonlySet<string>;
}

/** Classifies the outcome of one attempt. `isFaulted`: a fault was injected into this attempt. */
export function readResponse(recorded: Recorded, outcome: Outcome, isFaulted: boolean): ReadResponse {
  const member = recorded.name;
  if (outcome.kind !== "responded") return { member, reading: "unknown", status: 0 };
  const reading = isFaulted ? readingUnderFault(outcome, recorded) : readingOf(outcome, recorded.response);
  const hasResult = reading === "success" && outcome.status !== 202;
  return {
    member,
    reading,
    status: statusOf(outcome, recorded.response),
    ...(hasResult && { ids: idsIn(outcome, recorded), ...amountsIn(outcome, recorded) }),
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
  const { response: usual, onceBy, key } = recorded;
  // A webhook sender reads only the status, so it does not retry after an error in the body of a 200.
  if (onceBy === "event" && key !== undefined && response.status < 300) return "success";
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

function idsIn({ body }: Responded, { idFields = [] }: Recorded): Readonly<Record<string, string>> {
  const fields = [...bodyFields(body.text, "")].filter(
    ([name, value]) => (ID_FIELD.test(name) || idFields.includes(name)) && !ID_OF_A_TRY.test(name) && value !== "null",
  );
  return Object.fromEntries(fields.slice(0, IDS_MAX).map(([name, value]) => [name, hashed(value.replaceAll('"', ""))]));
}

/** Hashes the amounts of a response in a normal form, because a replay from the database may spell 10 as "10.00". */
function amountsIn({ body }: Responded, { amountFields = [] }: Recorded): Pick<ReadResponse, "amounts"> {
  if (amountFields.length === 0) return {};
  const fields = [...bodyFields(body.text, "")].filter(([name]) => amountFields.includes(name));
  const plain = (text: string): string => (isNumeric(text) ? String(Number(text)) : text.toLowerCase());
  return {
    amounts: Object.fromEntries(fields.map(([name, value]) => [name, hashed(plain(value.replaceAll('"', "")))])),
  };
}
