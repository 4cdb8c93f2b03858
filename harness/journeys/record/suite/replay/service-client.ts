/** Sends one request of a suite to the real service, records it, and says whether it did what it did in its test. */

import { once } from "node:events";
import { request as httpRequest } from "node:http";
import { routeLine, siteOf } from "../../../../model/run/outbound.ts";
import type { SentRequest, SuiteLinker, TextResponse } from "../../../../model/run/suite-requests.ts";
import type { RunContext } from "../../../../service/run-context.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { PathTokens } from "../../path-tokens.ts";
import { type Exchanged, withCheckpoints } from "../../record-test.ts";
import { Recorder } from "../../recorder.ts";
import type { Work } from "../../seen-jobs.ts";
import type { NamedRequest } from "../harvest.ts";
import { responseInWords } from "../response-words.ts";
import { listedCalls } from "../suite-gaps.ts";

/** The hosts that test clients make up. */
const TEST_HOST = /^(test\w*|localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/;
/** The replay frames the body itself, and needs a response without compression to read its ids. */
const LEFT_OUT = /^(content-length|transfer-encoding|connection|accept-encoding)$/i;

export interface Accepted {
  readonly request: NamedRequest;
  readonly exchange: Exchanged & Work;
  readonly response: TextResponse;
}

export interface ServiceClient extends AsyncDisposable {
  /** Resolves to the reason if the service has refused the request. `tested`: the response that the test got. */
  send(request: NamedRequest, tested: TextResponse): Promise<Accepted | string>;
}

export async function openServiceClient(
  service: RunContext,
  target: RestorableTarget,
  pauseMs: number,
  linker: SuiteLinker,
): Promise<ServiceClient> {
  const sent: (Exchanged & Work)[] = [];
  const calls = service.running.dependencies?.log.calls ?? [];
  const around = withCheckpoints(target, sent, pauseMs, new PathTokens(service.secrets), service);
  const recorder = await Recorder.open(service.running.urls[0] as URL, 0, around);
  await target.gate.asking(() => recorder.checkHost(service.target.file.start?.ready));
  const send: ServiceClient["send"] = async (request, tested) => {
    const earlierCalls = calls.length;
    await sendTo(recorder, request);
    const exchange = sent.pop();
    const refusedCalls = calls.slice(earlierCalls).filter(({ result }) => result === "undeclared");
    for (const call of refusedCalls) listedCalls.add(call);
    if (refusedCalls[0]) return `the mock refused ${siteOf(refusedCalls[0])}: add \`${routeLine(refusedCalls[0])}\``;
    if (exchange === undefined) return `it was not sent: ${recorder.limits.refusal ?? "it is no valid HTTP request"}`;
    const [{ outcome }, { status }] = [exchange, request];
    if (outcome?.kind !== "responded") return `the service gave no whole response, and its test got ${status}`;
    const response = { status: outcome.status, headers: outcome.headers, body: outcome.body.text };
    if (response.status !== status)
      return `the service responded with ${responseInWords(response)}, and its test got ${status}`;
    if (linker.isSuccess(request, tested) && !linker.isSuccess(request, response))
      return `the service responded with ${responseInWords(response, true)}, and its test got a success`;
    return { request, exchange, response };
  };
  return { send, [Symbol.asyncDispose]: () => recorder[Symbol.asyncDispose]() };
}

async function sendTo(recorder: Recorder, { method, path, headers, body }: SentRequest): Promise<void> {
  const own = headers.filter(([name, value]) => !LEFT_OUT.test(name) && !(name === "host" && TEST_HOST.test(value)));
  const bytes = Buffer.from(body, "base64");
  const escaped = path.replace(/[^!-~]/g, (character) => `%${Buffer.from(character, "latin1").toString("hex")}`);
  try {
    const options = {
      method,
      path: escaped,
      agent: false,
      headers: { ...Object.fromEntries(own), "content-length": bytes.length },
    };
    const [response] = await once(httpRequest(recorder.url, options).end(bytes), "response");
    response.destroy();
  } catch {
    // The recorder has the outcome of each request that has reached it.
  }
  await recorder.drained();
}
