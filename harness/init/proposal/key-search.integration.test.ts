import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import type { Sample } from "../../http/samples/sample.ts";
import { trafficTo } from "../../http/traffic.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { acceptedDraft, keyFormsAt } from "./draft.ts";
import { withKeyFound } from "./key-search.ts";
import { triedProposal } from "./propose.ts";
import { keysInMemory } from "./replicas.ts";
import { targetText } from "./target-text.ts";

type Fields = Readonly<Record<string, string>>;
type Handler = (body: Fields, headers: IncomingHttpHeaders, path: string) => readonly [number, object];

let made = 0;

/** Returns a handler that replays the stored response for a known key. */
function keyed(keyOf: (...request: Parameters<Handler>) => unknown, handle?: Handler): Handler {
  const responses = new Map<unknown, ReturnType<Handler>>();
  return (...request) => {
    const key = keyOf(...request) ?? Symbol();
    made += 1;
    const response = responses.get(key) ?? handle?.(...request) ?? [201, { id: made }];
    responses.set(key, response);
    return response;
  };
}

function withUniqueReference(): Handler {
  const used = new Set();
  return ({ reference }) => (used.size < used.add(reference).size ? [201, { id: made++ }] : [409, {}]);
}

/** Returns a handler that rejects a used id if the student differs. */
function withOwnId(): Handler {
  const students = new Map<unknown, unknown>();
  return ({ id, student }) => {
    if (!students.has(id)) students.set(id, student);
    return students.get(id) === student ? [202, { id }] : [409, {}];
  };
}

async function explored(handlers: readonly Handler[], body: object, more: Partial<Sample> = {}) {
  const urls: string[] = [];
  for (const handle of handlers) {
    const server = createServer(async (request, response) => {
      const [status, fields] = handle(
        (await json(request).catch(() => ({}))) as Fields,
        request.headers,
        `${request.url}`,
      );
      response.writeHead(status).end(JSON.stringify(fields));
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, "127.0.0.1"), "listening");
    urls.push(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  }
  const given = { name: "shop", place: { urls }, caller: {}, keyNames: ["Dedup-Token"] };
  const traffic = trafficTo(
    urls.map((url) => new URL(url)),
    new AbortController().signal,
  );
  const plain = givenCandidate({ method: "POST", path: "/orders", headers: {}, body: JSON.stringify(body) }, null);
  const candidate = { ...plain, samples: [{ ...plain.samples[0], ...more }] as const };
  const draft = () => acceptedDraft(traffic, given, candidate, keyFormsAt(candidate.key));
  return { given, traffic, candidate, draft, database: null, processor: null };
}

const HEADER = { header: "Idempotency-Key" };

test.each<[string, Handler, object, object, object]>([
  ["a field with any name", keyed((body) => body["order_no"]), { order_no: "1" }, { body: "/order_no" }, {}],
  ["a field that refuses a retry", withUniqueReference(), { reference: "1" }, { body: "/reference" }, {}],
  [
    "a field that a replay only sends back",
    withOwnId(),
    { id: "a", student: "ada" },
    { body: "/id" },
    { student: "ada" },
  ],
  ["a header of the code", keyed((_, headers) => headers["dedup-token"]), {}, { header: "Dedup-Token" }, {}],
  [
    "a header beside a field that must be unique",
    keyed((_, headers) => headers["idempotency-key"], withUniqueReference()),
    { reference: "1" },
    HEADER,
    { reference: "${operation}" },
  ],
  [
    "a header beside a field that only looks like a key",
    keyed((_, headers) => headers["idempotency-key"]),
    { request_id: "1" },
    HEADER,
    { request_id: "1" },
  ],
])("the key is found in %s", async (_, handle, body, placement, rest) => {
  const { key, sample } = await withKeyFound(await (await explored([handle], body)).draft(), null);
  expect([key.placement, JSON.parse(sample.body)]).toEqual([placement, rest]);
});

test("a place that was not seen to work is not written, and nothing is promised about keys", async () => {
  const service = await explored([keyed(() => undefined)], { request_id: "1" });
  const text = targetText(service.given, await triedProposal(service, [service.candidate], ""));
  expect(parse(text).contract).toEqual({ extends: "neutral" });
  expect(text).not.toContain("FOUND");
  expect(text).toContain("No header and no field was seen to stop a retry");
});

test("if nothing stops a retry, a field with a UUID of the client gets the key", async () => {
  const service = await explored([keyed(() => undefined)], { attemptId: "5d1f0c1e-3b7a-4e0b-8f55-6a2c9d4e7b01" });
  expect((await withKeyFound(await service.draft(), null)).key.placement).toEqual({ body: "/attemptId" });
});

test("a field that the service only sends back is not taken for the key", async () => {
  const { key } = await withKeyFound(await (await explored([(body) => [200, body]], { order_no: "1" })).draft(), null);
  expect(key.placement).toEqual(HEADER);
});

test("the value of a setup is the one of its response that the service accepts", async () => {
  const handle: Handler = (body, _, path) => {
    made += 1;
    if (path === "/carts") return [201, { id: made, cart: { handle: `h${made}` } }];
    return [String(body["cart"]).startsWith("h") ? 201 : 404, {}];
  };
  const ownSetup = { cart: { request: { path: "/carts" }, value: "/id" } };
  const { sample } = await (await explored([handle], { cart: "${cart}" }, { ownSetup })).draft();
  expect(sample.ownSetup).toMatchObject({ cart: { value: "/cart/handle" } });
});

test("keys in the memory of each replica are a finding, and shared ones are none", async () => {
  const replica = () => keyed((_, headers) => headers["idempotency-key"]);
  const findingsAt = async (handlers: readonly Handler[]) =>
    keysInMemory(await (await explored(handlers, {})).draft(), null);
  expect(await findingsAt([replica(), replica()])).toEqual([expect.stringContaining("start.replicas: 1")]);
  expect(await findingsAt(Array(2).fill(replica()))).toEqual([]);
});

const SENT_KEY = { isKeyAssumed: false, isGuess: false };

test("a key that the request has stays a promise if the service ignores it", async () => {
  const service = await explored([keyed(() => undefined)], {});
  const { findings } = await triedProposal(service, [{ ...service.candidate, ...SENT_KEY }], "");
  expect(findings).toMatchObject([{ text: expect.stringContaining("a retry got a different response") }]);
});

test("a recorded step that fills a guest's basket moves to the checkout, which reads no key", async () => {
  const baskets = new Set<unknown>();
  const handle: Handler = (body, headers, path) => {
    made += 1;
    if (path === "/basket") return [201, { session: [...baskets.add(`s${made}`)].at(-1) }];
    if (body["email"] === null) return [400, { email: ["This field may not be null."] }];
    return baskets.delete(headers["cookie"]) ? [201, { id: made }] : [400, { basket: ["Your basket is empty."] }];
  };
  const setup = { session: { request: { method: "POST", path: "/basket" }, value: "/session" } };
  const more = { setup, headers: { cookie: "${session}" } };
  const service = await explored([handle], { email: "a@example.com" }, more);
  const proposal = await triedProposal(service, [{ ...service.candidate, isReplayed: true, isGuess: true }], "");
  const { callers, operations, contract } = parse(targetText(service.given, proposal));
  expect([callers, operations.orders.setup, contract]).toEqual([undefined, setup, { extends: "neutral" }]);
  expect(proposal.findings).toEqual([]);
  expect(proposal.notes.join()).toContain('[{"status":400,"pointer":"/basket/0","value":"Your basket is empty."}]');
});

test("seats that a conflict quotes get the marker, and that conflict is no promise about keys", async () => {
  const taken = new Set(["A1", "A2"]);
  const responses = new Map<unknown, ReturnType<Handler>>();
  const handle: Handler = (body, headers) => {
    const seats = [body["seats"] ?? []].flat();
    const id = JSON.stringify([headers["idempotency-key"], body]);
    const seat = seats.find((one) => taken.has(one));
    if (seat !== undefined) return responses.get(id) ?? [409, { message: `seat ${seat} is taken` }];
    for (const one of seats) taken.add(one);
    const response = [201, { id: made++ }] as const;
    // The response is stored late, so a duplicate runs the handler again.
    setTimeout(() => responses.set(id, response), 50);
    return response;
  };
  const service = await explored([handle], { seats: ["A1", "A2"], amount: 5 });
  const proposal = await triedProposal(service, [{ ...service.candidate, ...SENT_KEY, isReplayed: true }], "");
  const { operations, contract } = parse(targetText(service.given, proposal));
  expect(operations.orders.request.body.seats).toEqual(["${operation}", "${operation}-2"]);
  expect([contract.mismatch, contract.inFlight, contract.replay.body]).toEqual([undefined, undefined, "verbatim"]);
});
