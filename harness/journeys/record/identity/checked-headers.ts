/**
 * Finds credentials and signatures in headers with unknown names. The service refuses another value of both.
 * Beside a signature, it also refuses one more space in the body.
 */

import { parseJson } from "../../../core/json.ts";
import { onceFor } from "../../../core/once-for.ts";
import { changed, wholeBodyOf } from "../../../http/actions/request/exact-request.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { isCredentialHeader } from "../credential-headers.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { freshId } from "./client-ids.ts";
import { type ProbeSetting, sendCopy } from "./probe.ts";
import { headerParts, type RequestPart } from "./request-parts.ts";

type Use = "credential" | "signature" | "other";

const HEADERS_MAX = 8;
const NOT_ADMITTED = [401, 403];
/** The shortest digest is that of SHA-1 in base64. */
const DIGEST = /[\w+/]{27}/;

/** Later recordings and further environments reuse the results, so that all of them agree. */
const usesOf = onceFor((_: JourneyFile) => new Map<string, Use>());

export async function withCheckedHeaders(
  setting: ProbeSetting,
  file: JourneyFile,
  all: readonly JourneyRequest[],
): Promise<readonly JourneyRequest[]> {
  const uses = usesOf(file);
  for (const one of all)
    for (const header of unknownHeadersOf(one)) {
      const name = header.name.toLowerCase();
      if (!uses.has(name) && uses.size < HEADERS_MAX) uses.set(name, await useOf(setting, one, header));
    }
  return all.map((one) => {
    const usedAs = (use: Use) => Object.keys(one.request.headers).filter((name) => uses.get(name) === use);
    const [callerHeaders, [signatureHeader]] = [usedAs("credential"), usedAs("signature")];
    // A checksum behaves like a signature, so such a header does not make an event.
    return { ...one, callerHeaders, ...(signatureHeader && { signatureHeader, isSigned: true }) };
  });
}

function unknownHeadersOf({
  request,
  key,
  isSigned,
  changes,
  response,
  answer,
}: JourneyRequest): readonly RequestPart[] {
  if (isSigned || changes.length === 0 || response.status >= 400 || answer === "untested") return [];
  return headerParts(request).filter(({ name, value }) => value !== key && !isCredentialHeader(name));
}

async function useOf(setting: ProbeSetting, one: JourneyRequest, header: RequestPart): Promise<Use> {
  const send = (copy: HttpRequest) => sendCopy(setting, one, copy, one.before, false);
  const { isSuccess, status } = await send(header.setIn(one.request, freshId(header)));
  if (isSuccess || !(await send(one.request)).isSuccess) return "other";
  const body = wholeBodyOf(one.request);
  const maySign = DIGEST.test(String(header.value)) && parseJson(body) !== undefined;
  if (maySign && !(await send(changed(one.request, { body: Buffer.from(`${body} `) }))).isSuccess) return "signature";
  return NOT_ADMITTED.includes(status) ? "credential" : "other";
}
