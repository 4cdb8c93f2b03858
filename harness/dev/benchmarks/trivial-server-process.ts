/**
 * The trivial server of the load benchmark. It reads each request to its end and responds with a small JSON body. It
 * sends its port to the benchmark, and ends when the benchmark does. `GET /writes` returns and resets its count.
 */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

/** The keep-alive timeout is longer than a benchmark round, so that connections stay open. */
const KEEP_ALIVE_MS = 120_000;
/** It has no id, because a load refuses a service that gives two keys the same object. */
const RESPONSE = '{"amount":1999,"currency":"usd"}';

let writes = 0;

const server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) => {
  if (request.method === "GET" && request.url === "/writes") {
    response.end(String(writes));
    writes = 0;
    return;
  }
  writes += 1;
  request.resume();
  request.on("end", () => {
    response.writeHead(201, { "content-type": "application/json" });
    response.end(RESPONSE);
  });
});

process.on("disconnect", () => process.exit());
server.listen(0, "127.0.0.1", () => process.send?.((server.address() as AddressInfo).port));
