/**
 * The process of the burst benchmark's target. It records when each request is complete, and responds after 20 ms
 * without blocking. It sends its records to the benchmark on request, and ends when the benchmark does.
 */
import { createServer as createHttp, type RequestListener, type ServerResponse } from "node:http";
import { createServer as createHttp2, type Http2ServerRequest, type Http2ServerResponse } from "node:http2";
import type { AddressInfo, Server } from "node:net";
import type { BurstTargetMessage } from "./burst-target.ts";
import { SegmentRelay } from "./segment-relay.ts";

const WORK_MS = 20;
/** Longer than a round, so that connections stay open. */
const KEEP_ALIVE_MS = 120_000;

/** The arrival times of the complete requests since the last message to the benchmark, in microseconds. */
let arrivals: number[] = [];
/** Requests that arrived in the current turn of the event loop. Their work begins after it. */
let arrivedNow: ServerResponse[] = [];

/** Does as little as possible, because its time adds to the measured distance between two requests. */
const answer: RequestListener = (request, response) => {
  request.on("data", () => undefined);
  request.on("end", () => {
    // Clients send a GET to open their connections. It is not recorded.
    if (request.method === "GET") {
      response.end();
      return;
    }
    arrivals.push(performance.now() * 1000);
    if (arrivedNow.push(response) === 1) setImmediate(work);
  });
};

function work(): void {
  const responses = arrivedNow;
  arrivedNow = [];
  setTimeout(() => {
    for (const response of responses) {
      response.writeHead(201, { "content-type": "application/json" });
      response.end('{"id":1}');
    }
  }, WORK_MS);
}

const http = createHttp({ keepAliveTimeout: KEEP_ALIVE_MS }, answer);
const http2 = createHttp2(answer as unknown as (request: Http2ServerRequest, response: Http2ServerResponse) => void);
const relay = new SegmentRelay();

process.on("disconnect", () => process.exit());
process.on("message", () => {
  send({ arrivals, release: relay.takeRelease() });
  arrivals = [];
});

const httpPort = await listening(http);
const http2Port = await listening(http2);
send({ ports: { http: httpPort, http2: http2Port, relay: await relay.listen(http2Port) } });

function send(message: BurstTargetMessage): void {
  process.send?.(message);
}

async function listening(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return (server.address() as AddressInfo).port;
}
