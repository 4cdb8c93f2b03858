import { once } from "node:events";
import { createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { HistorySketch } from "../../dev/testing/history-builder.ts";
import { REQUEST } from "../../dev/testing/raw-responses.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { replayIsIdentical } from "../../operations/judge/invariants/replay-is-identical.ts";
import { Http2Connection } from "./http2-exchange.ts";
import { ResponseReader } from "./response-reader.ts";
import { outcomeOf } from "./send-once.ts";

const TEXT = '{"id":1}';
const PLAIN = Buffer.from(TEXT);

function read(bytes: Buffer, encoding?: string): Outcome {
  const reader = new ResponseReader();
  reader.add(bytes);
  return reader.outcome(201, encoding === undefined ? {} : { "content-encoding": encoding });
}

test.each([
  ["gzip", gzipSync(TEXT)],
  ["X-GZIP", gzipSync(TEXT)],
  ["deflate", deflateSync(TEXT)],
  ["deflate", deflateRawSync(TEXT)],
  ["br", brotliCompressSync(TEXT)],
  ["gzip, identity,br", brotliCompressSync(gzipSync(TEXT))],
  ["UTF-8", PLAIN],
])("a body with the Content-Encoding %s is read as its content", (encoding, bytes) => {
  expect(read(bytes, encoding)).toHaveProperty("body", { text: TEXT, bytes: TEXT.length });
});

test("an empty body stays empty under any encoding", () => {
  expect(read(Buffer.alloc(0), "gzip")).toHaveProperty("body", { text: "", bytes: 0 });
});

test("the size limit holds after decompression", () => {
  const small = gzipSync(gzipSync(Buffer.alloc(5 * 1024 ** 2)));
  expect(read(small, "gzip, gzip")).toEqual({ kind: "indeterminate", reason: "oversized" });
});

test.each([
  ["is compressed to other bytes", "pass", read(gzipSync(TEXT, { level: 0 }), "gzip")],
  ["is not compressed", "pass", read(PLAIN)],
  ["lost its Content-Encoding", "fail", read(gzipSync(TEXT))],
  ["kept only its Content-Encoding", "fail", read(PLAIN, "gzip")],
  ["was compressed again", "fail", read(gzipSync(gzipSync(TEXT)), "gzip")],
])("a replay that %s is a %s under every contract", (_, result, replay) => {
  for (const body of ["verbatim", "current-state"] as const) {
    const sketch = new HistorySketch().contract({ replay: { body, statuses: [], headers: [], marker: null } });
    sketch.attempt({}, 0, 10, read(gzipSync(TEXT), "gzip")).attempt({}, 20, 30, replay);
    expect(replayIsIdentical.check(sketch.build()).result).toBe(result);
  }
});

test("a response over HTTP/2 is decompressed, and its length is that on the wire", async () => {
  const bytes = gzipSync(TEXT);
  const headers = { "content-encoding": "gzip", "content-length": bytes.length };
  await using server = createServer((request, response) => {
    request.resume().on("end", () => response.writeHead(201, headers).end(bytes));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  using connection = new Http2Connection(new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`));
  const exchange = connection.open(REQUEST, { barrier: "http2", timeoutMs: 60_000 });
  expect(await outcomeOf(exchange, new AbortController().signal)).toMatchObject({ body: { text: TEXT } });
});
