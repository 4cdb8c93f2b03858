/** What a response tells its client. The recorded response shows what a success looks like on this route. */
import { bodyFields } from "../../../model/client/request-fields.ts";
import type { Reading, ReadResponse } from "../../../model/run/restored.ts";
import { SAYS_NO } from "../../../model/target/english-words.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { type Outcome, type Responded, withoutIds } from "../../../model/target/operation.ts";
import { hashed } from "../../../model/target/personal-data.ts";
import { saysInProgress } from "../../../model/target/retry-signal.ts";
import { isRedirect, pageOf } from "../related/known-responses.ts";

const ID_FIELD = /([/_](uu)?id|[a-z]I[dD])$/;
const ID_OF_A_TRY = /request|trace|correlation|span|instance|replica|worker/i;
const IDS_MAX = 8;
const FAILED_STATUS = /"(status|result)"\s*:\s*"(error|fail)/i;

/** `isFaulted`: a fault has hit this try. */
export function readResponse(member: string, outcome: Outcome, recorded: Responded, isFaulted: boolean): ReadResponse {
  if (outcome.kind !== "responded") return { member, reading: "unknown", status: 0 };
  const found = readingOf(outcome, recorded);
  const reading = found === "success" && isFaulted && mayHideError(outcome, recorded) ? "unknown" : found;
  const hasResult = reading === "success" && outcome.status !== 202;
  return { member, reading, status: meantStatus(outcome), ...(hasResult && { ids: idsIn(outcome) }) };
}

export function readingOf(response: Responded, recorded: Responded): Reading {
  const [status, usual] = [meantStatus(response), meantStatus(recorded)];
  if (usual >= 400 && status === usual) return "success";
  const isUnusual = (has: (one: Responded) => boolean): boolean => has(response) && !has(recorded);
  if (status >= 500 || isUnusual(saysInProgress) || isUnusual((one) => one.status === 202)) return "unknown";
  // A form that comes back, or a redirect to another page, is a refusal.
  return status >= 400 || isUnusual(saysNo) || !isSamePage(response, recorded) ? "refusal" : "success";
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

function idsIn({ body }: Responded): Readonly<Record<string, string>> {
  const fields = [...bodyFields(body.text, "")].filter(
    ([name, value]) => ID_FIELD.test(name) && !ID_OF_A_TRY.test(name) && value !== "null",
  );
  return Object.fromEntries(fields.slice(0, IDS_MAX).map(([name, value]) => [name, hashed(value.replaceAll('"', ""))]));
}
