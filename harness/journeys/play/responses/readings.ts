/** What a response tells its client. The recorded response shows what a success looks like on this route. */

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
/** What an error inside a 200 means if it has no known code. */
const PLAIN_REFUSAL = 400;
const FAILED_STATUS = /"(status|result)"\s*:\s*"(error|fail)/i;

/** A request of a recording, and what it got there. */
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

/** `isFaulted`: a fault has hit this try. */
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
  // A form that comes back, or a redirect to another page, is a refusal.
  return status >= 400 || isUnusual(saysNo) || !isSamePage(response, recorded) ? "refusal" : "success";
}

function statusOf(response: Responded, recorded: Responded): number {
  const status = meantStatus(response);
  return status < 300 && hasErrorEvent(response, recorded) ? PLAIN_REFUSAL : status;
}

function readingUnderFault(response: Responded, recorded: Recorded): Reading {
  const { response: usual, onceBy, key } = recorded;
  // The sender of a webhook reads only the status, so it does not come again after an error inside a 200.
  if (onceBy === "event" && key !== undefined && response.status < 300) return "success";
  const actual = readingOf(response, usual);
  const isDoubtful =
    mayHideError(response, usual) ||
    endsEarly(response, usual) ||
    (onceBy === undefined && lacksResult(response, recorded));
  return actual === "success" && isDoubtful ? "unknown" : actual;
}

/** An outer field that never varies has another value, and most of the result is missing. That is an error. */
function lacksResult(response: Responded, { response: recorded, varyingFields }: Recorded): boolean {
  const [actual, usual] = [bodyFields(response.body.text, ""), [...bodyFields(recorded.body.text, "")]];
  const kept = usual.filter(([name]) => actual.has(name));
  const steady = kept.filter(([name]) => /^\/\w+$/.test(name) && !varyingFields?.has(name));
  return (
    2 * kept.length <= usual.length &&
    steady.some(([name, value]) => actual.get(name) !== value && actual.get(name) !== "null")
  );
}

/** Empty unless the response has the whole result, so that the code of an error never counts as varying. */
export function varyingFieldsOf(response: Responded, recorded: Responded): readonly string[] {
  const [actual, usual] = [bodyFields(response.body.text, ""), [...bodyFields(recorded.body.text, "")]];
  if (!usual.every(([name]) => actual.has(name))) return [];
  return usual.flatMap(([name, value]) => (actual.get(name) === value ? [] : name));
}

/** One part may be the name of a new object, which the recorded page then has too. */
function isSamePage(response: Responded, recorded: Responded): boolean {
  const [page = [], usual = []] = [response, recorded].map((one) => pageOf(one).split("/"));
  return (
    page.length === usual.length && page.every((part, at) => part === usual[at] || part === "*" || usual[at] === "*")
  );
}

function saysNo({ headers, body }: Responded): boolean {
  return SAYS_NO.test(`${headers["location"]} ${body.text}`) || FAILED_STATUS.test(body.text);
}

/** A page can show an error in any words, and a redirect can lead to such a page. */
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

/** A replay from the database may spell 10 as "10.00". */
function amountsIn({ body }: Responded, { amountFields = [] }: Recorded): Pick<ReadResponse, "amounts"> {
  if (amountFields.length === 0) return {};
  const fields = [...bodyFields(body.text, "")].filter(([name]) => amountFields.includes(name));
  const plain = (text: string): string => (isNumeric(text) ? String(Number(text)) : text.toLowerCase());
  return {
    amounts: Object.fromEntries(fields.map(([name, value]) => [name, hashed(plain(value.replaceAll('"', "")))])),
  };
}
