/** A small order API in the test's own process. A test can break it between two runs of the same target file. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";

export interface SwitchableApi {
  /** The contents of a target file that describes this API. */
  readonly target: string;
  /** If true, the API ignores keys, so a retry creates a second order. */
  isBroken: boolean;
  requests: number;
  /** Requests beyond this number get no response. */
  requestsMax: number;
  /** Selects the order markers that `GET /ledger` shows. */
  shown: (markers: readonly string[]) => readonly string[];
}

/** Each of these scenarios takes well under a second with this API. Only the first fails if the API is broken. */
export const SHORT_SCENARIOS = ["retry-after-answer", "missing-key", "distinct-keys-at-once"] as const;

export async function switchableApi(): Promise<SwitchableApi> {
  const responses = new Map<string, string>();
  const markers: string[] = [];
  const server = createServer(async (request, response) => {
    const sent = await text(request).catch(() => "");
    if (request.url === "/ledger")
      return void response.end(JSON.stringify(api.shown(markers).map((operation) => ({ operation }))));
    api.requests += 1;
    if (api.requests > api.requestsMax) return;
    if (request.url === "/hooks") return void response.writeHead(204).end();
    const key = String(request.headers["idempotency-key"] ?? "");
    const stored = api.isBroken ? undefined : responses.get(key);
    const body =
      key === "" ? '{"error":"the key is missing"}' : (stored ?? JSON.stringify({ id: `order-${api.requests}` }));
    if (key !== "" && stored === undefined) markers.push(/"note":"(.*?)"/.exec(sent)?.[1] ?? "");
    if (key !== "") responses.set(key, body);
    const marker = stored === undefined ? {} : { "idempotent-replayed": "true" };
    response.writeHead(key === "" ? 400 : 201, { "content-type": "application/json", ...marker }).end(body);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const target = JSON.stringify({
    name: "broken-at-times",
    urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`],
    callers: { alice: { headers: {} } },
    operations: {
      order: { request: { method: "POST", path: "/orders", body: { note: "${operation}" } }, success: [201] },
    },
    contract: "strict",
    tables: { undecided: "warn" },
  });
  const api: SwitchableApi = { target, isBroken: false, requests: 0, requestsMax: Infinity, shown: (all) => all };
  return api;
}
