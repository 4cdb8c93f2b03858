/**
 * The server process of the burst benchmark. It records when each request has fully arrived, and responds after 20 ms
 * without blocking. It sends these times to the benchmark when asked, and exits with the benchmark.
 */
import { createServer as createHttp, type RequestListener, type ServerResponse } from "node:http";
import { createServer as createHttp2, type Http2ServerRequest, type Http2ServerResponse } from "node:http2";
import type { AddressInfo, Server } from "node:net";
import type { BurstTargetMessage } from "./burst-target.ts";
import { SegmentRelay } from "./segment-relay.ts";

const WORK_MS = 20;
/** The keep-alive timeout is longer than a benchmark round, so that connections stay open. */
const KEEP_ALIVE_MS = 120_000;

/** The arrival times of the complete requests since the last message to the benchmark, in microseconds. */
let arrivals: number[] = [];
/** The pending responses to requests that arrived in this turn of the event loop. Their work starts after the turn. */
let arrivedNow: ServerResponse[] = [];

/** This handler does as little as possible, because its run time adds to the measured gap between two arrivals. */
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
