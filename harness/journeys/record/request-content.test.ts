import { brotliCompressSync, deflateRawSync, deflateSync, gunzipSync, gzipSync, inflateRawSync } from "node:zlib";
import { expect, test } from "vitest";
import { requestFor } from "../../http/actions/action.ts";
import { bodyFieldsOf } from "../../http/actions/request/body-fields.ts";
import { exactRequest, fieldsOf, withReplaced } from "../../http/actions/request/exact-request.ts";
import { unreadBodies } from "../../http/actions/request/request-content.ts";
import { templatesOf } from "../../http/actions/templates.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { harRecording } from "../recordings/files/har.ts";

const BODY = '{"idempotency_key":"k-17","amount":900}';
const post = (encoding: string, body: Uint8Array) =>
  exactRequest("POST", "/pay", [["Content-Encoding", encoding]], body);
const sent = (request: HttpRequest | null | undefined) => Buffer.from(request?.exact?.body ?? []);

test.each([
  ["gzip", gzipSync(BODY)],
  ["X-GZip", gzipSync(BODY)],
  ["deflate", deflateSync(BODY)],
  ["DEFLATE", deflateRawSync(BODY)],
  ["br", brotliCompressSync(BODY)],
  ["deflate, br", brotliCompressSync(deflateSync(BODY))],
])("a body in %s is read and changed like a plain one, and is sent as it was recorded", (encoding, bytes) => {
  const request = post(encoding, bytes);
  expect(request.body).toBe(BODY);
  expect(fieldsOf(request).get("/idempotency_key")).toBe("k-17");
  expect(sent(request)).toEqual(bytes);
  expect(sent(withReplaced(request, "absent", "other"))).toEqual(bytes);
  expect(withReplaced(request, "k-17", "k-18").body).toBe(BODY.replace("k-17", "k-18"));
  expect(bodyFieldsOf(request)[1]?.set(901).body).toBe(BODY.replace("900", "901"));
});

test("a changed copy is compressed as the recorded request was", () => {
  const copy = withReplaced(post("deflate", deflateRawSync(BODY)), "k-17", "k-18");
  expect(String(inflateRawSync(sent(copy)))).toContain("k-18");
  expect(copy.exact?.headers).toEqual(["Content-Encoding", "deflate", "Content-Length", String(sent(copy).length)]);
});

test.each([
  ["compress", gzipSync(BODY), "has the Content-Encoding compress"],
  ["gzip", gzipSync(BODY, { level: 0 }).subarray(0, -9), "is not valid gzip"],
  ["gzip", gzipSync(Buffer.alloc(17 * 1024 ** 2)), "has more than 16 MiB"],
])("a body that cannot be read as %s is named with its route, and is neither shown nor changed", (name, bytes, why) => {
  const request = post(name, bytes);
  const [sentence] = unreadBodies([{ route: "POST /pay", request }]);
  expect(sentence).toMatch(new RegExp(`^the body of POST /pay ${why}.* a key in the body was not looked for`));
  expect(request.body).toBe(`(${bytes.length} bytes)`);
  expect(sent(withReplaced(request, "k-17", "k-18"))).toEqual(bytes);
});

test.each(["UTF-8", "identity", "gzip"])("plain JSON with the Content-Encoding %s is read as it is", (name) => {
  const request = post(name, Buffer.from(BODY));
  expect(unreadBodies([{ route: "POST /pay", request }])).toEqual([]);
  expect(String(sent(withReplaced(request, "k-17", "k-18")))).toContain("k-18");
});

test("each user of a load sends its own key in a compressed body", () => {
  const key = { recorded: "k-17", isFresh: true, next: () => "k-99" };
  const templates = templatesOf(post("gzip", gzipSync(BODY)), ({ value }) => (value === "k-17" ? [key] : undefined));
  const request = requestFor({ ...templates, signer: undefined, takes: [], constants: [] }, new Map());
  expect(String(gunzipSync(sent(request)))).toBe(BODY.replace("k-17", "k-99"));
});

test.each([
  ["decompressed", { text: BODY }],
  ["in base64", { text: gzipSync(BODY).toString("base64"), encoding: "base64" }],
  ["with a character for each byte", { text: gzipSync(BODY).toString("latin1") }],
])("a compressed body that a HAR file holds %s is read", (_, content) => {
  const headers = [{ name: "Content-Encoding", value: "gzip" }];
  const request = { method: "POST", url: "http://localhost/pay", headers, postData: content };
  const [one] = harRecording([{ request, response: { status: 200, headers, content } }], () => null).requests;
  expect(one).toMatchObject({ problem: undefined, request: { body: BODY }, reply: { body: BODY } });
  expect(one?.request.headers).toEqual({});
});
