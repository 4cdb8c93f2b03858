/**
 * Failpoints: at each phase that a request names in its header `lab-failpoints`, the service asks Idemproof what to do
 * next. They exist only with LAB=on and FAILPOINTS_URL.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { FastifyInstance } from "fastify";
import { observePhases, type Phase } from "./idempotency/phases.ts";

export interface Failpoints {
  readonly url: string;
  /** The name of this process. */
  readonly replica: string;
}

/** The request that is being handled, and the URL for its failpoints. */
interface Watched extends Failpoints {
  readonly key: string;
  readonly phases: readonly string[];
}

type Directive =
  | { readonly do: "go" }
  | { readonly do: "delay"; readonly ms: number }
  | { readonly do: "throw" }
  | { readonly do: "hang" };

const watched = new AsyncLocalStorage<Watched>();

class FailpointError extends Error {}

observePhases(failpoint);

/** Must be called before the key layer adds its hooks. */
export function openFailpoints(app: FastifyInstance, failpoints: Failpoints): void {
  app.addHook("preHandler", (request, _reply, done) => {
    const { "idempotency-key": key, "lab-failpoints": phases } = request.headers;
    if (typeof phases !== "string" || typeof key !== "string") done();
    else watched.run({ ...failpoints, key, phases: phases.split(" ") }, done);
  });
}

/** A failpoint in a process that handles no requests. */
export function failpointOf(failpoints: Failpoints | null, key: string, phase: Phase): Promise<void> {
  return failpoints === null
    ? Promise.resolve()
    : watched.run({ ...failpoints, key, phases: [phase] }, () => failpoint(phase));
}

/** May take long: Idemproof kills, pauses, or disconnects processes before it responds. */
export async function failpoint(phase: Phase): Promise<void> {
  const request = watched.getStore();
  if (request?.phases.includes(phase)) await follow(await ask(request, phase), phase);
}

/** `fetch` would take five times as long at its first use, which matters in a process that has just started. */
async function ask({ url, key, replica }: Watched, phase: Phase): Promise<Directive> {
  const request = httpRequest(url, { method: "POST", headers: { "content-type": "application/json" }, agent: false });
  // Without a listener, an error after the first byte of the response would end the process. `json` reports it, too.
  request.on("error", () => undefined);
  request.end(JSON.stringify({ phase, key, replica }));
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return (await json(response)) as Directive;
}

async function follow(directive: Directive, phase: Phase): Promise<void> {
  switch (directive.do) {
    case "go":
      return;
    case "delay":
      await sleep(directive.ms);
      return;
    case "throw":
      throw new FailpointError(`Idemproof made ${phase} fail`);
    case "hang":
      await new Promise(() => undefined);
  }
}
