/** The recording proxy of a run, without checkpoints. A test sees the same behaviour through it as in a run. */

import { allTextsOf } from "../../http/actions/request/exact-request.ts";
import { Recorder } from "../../journeys/record/recorder.ts";
import { type Recorded, recorded } from "../../journeys/recordings/recorded.ts";
import { keepSecretsOf, keepSecretsOfOutcome } from "../../service/recorded-secrets.ts";

export interface TestProxy extends AsyncDisposable {
  readonly url: string;
  readonly silentMs: number;
  readonly requests: readonly Recorded[];
  /** The method and path of the request that is still waiting for its response. */
  readonly pending?: string | undefined;
  /** Set if the test has exceeded a recording limit. */
  readonly refusal: string | undefined;
}

/** Keeps only the method, path, time, and response of each request. */
export async function openRecorder(service: URL, port: number, ready?: string): Promise<TestProxy> {
  const requests: Recorded[] = [];
  let pending: string | undefined;
  const recorder = await Recorder.open(service, port, async (request, send) => {
    const { method, path, headers } = request;
    for await (const body of allTextsOf(request)) keepSecretsOf({ headers, url: path, body });
    const atMs = performance.timeOrigin + performance.now();
    pending = `${method} ${path.replace(/\?.*/s, "")}`;
    const outcome = await send();
    pending = undefined;
    if (outcome !== null) keepSecretsOfOutcome(outcome, path);
    const reply = outcome?.kind === "responded" ? { ...outcome, body: outcome.body.text } : undefined;
    requests.push({ ...recorded({ method, url: path, headers: [], body: "", reply }), atMs });
  });
  await recorder.checkHost(ready);
  return {
    url: recorder.url.origin,
    get silentMs() {
      return performance.now() - recorder.activeAt;
    },
    get pending() {
      return pending;
    },
    get refusal() {
      return recorder.limits.refusal;
    },
    requests,
    [Symbol.asyncDispose]: () => recorder[Symbol.asyncDispose](),
  };
}
