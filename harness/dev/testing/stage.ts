/** A small test server, and the runner context (`Stage`) for running plans against it. */

import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { Failure } from "../../core/fail.ts";
import { Journal } from "../../history/journal.ts";
import { HISTORY_FORMAT } from "../../model/run/event.ts";
import { runFactsOf } from "../../operations/run/run-facts.ts";
import { openStage, type Stage } from "../../operations/run/stage.ts";
import { Environment } from "../../service/environment.ts";
import type { Failpoints } from "../../service/failpoints.ts";
import { STORES } from "../../service/stores/list.ts";
import { parseTarget } from "../../target-file/target-file.ts";

/**
 * Calls `handle` for each request. `handle` can call `respond` at any time, with the response headers. The status is
 * 201, unless the pseudo-header `status` sets another.
 */
export async function serving(
  handle: (
    key: string,
    respond: (headers: Readonly<Record<string, string>>) => void,
    request: IncomingMessage,
  ) => unknown,
): Promise<{ readonly url: URL } & AsyncDisposable> {
  const server = createServer((request, response) => {
    request.resume().on("end", () =>
      handle(
        String(request.headers["idempotency-key"]),
        (headers) => {
          const { status = "201", ...others } = headers;
          response.writeHead(Number(status), { "content-type": "application/json", ...others }).end("{}");
        },
        request,
      ),
    );
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => server.close(() => resolve())),
  };
}

/** Opens a stage for the target at `url`. The history is written to `path`. */
export async function stageAt(
  url: URL,
  failpoints: Failpoints | null,
  path: string,
  operation: object = {},
): Promise<Stage & AsyncDisposable> {
  const request = { method: "POST", path: "/orders", body: { reference: "${operation}" } };
  const file = {
    name: "tested",
    urls: [url.href],
    arrival: { header: "arrived", answered: "answered" },
    callers: { alice: { headers: {} } },
    operations: { create: { request, success: [201], outcome: [], ...operation } },
    contract: "strict",
  };
  const target = parseTarget(file, ".", (complaints) => new Failure("usage", JSON.stringify(complaints)));
  const { signal } = new AbortController();
  const environment = await Environment.open(target, {
    stores: STORES,
    stage: "calm",
    usesLinks: false,
    logs: "",
    secrets: [],
    signal,
    onStep: () => undefined,
  });
  const journal = new Journal(path);
  const stage = openStage({
    name: "calm",
    runId: "ip00000000",
    target,
    running: { ...environment.target, failpoints },
    journal,
    secrets: [],
    now: () => Math.round(performance.now() * 1000),
    signal,
    timeoutMs: 5_000,
  });
  const run = runFactsOf(stage, { seed: 1, version: "0.0.0", command: "" });
  journal.record({ type: "run", format: HISTORY_FORMAT, at: stage.now(), run });
  return { ...stage, [Symbol.asyncDispose]: () => journal[Symbol.asyncDispose]() };
}
