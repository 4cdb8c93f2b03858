import { expect, test } from "vitest";
import { ResponseReader } from "../../../http/burst/response-reader.ts";
import { readResponse, varyingFieldsOf } from "./readings.ts";

const got = (status: number, text = "", headers = {}) =>
  ({ kind: "responded", status, headers, body: { text, bytes: 0 } }) as const;
const page = (location: string) => got(303, "", { location });

test.each([
  ["a replay", got(201), got(200), "success"],
  ["a plain 409", got(201), got(409), "refusal"],
  ["a refusal inside a 200", got(200, '{"success":true}'), got(200, '{"success":false}'), "refusal"],
  [
    "an error of GraphQL",
    got(200, '{"data":{"a":1}}'),
    got(200, '{"errors":[{"message":"no"}],"data":null}'),
    "refusal",
  ],
  ["a form that comes back", page("/orders/7"), got(200, "<form>"), "refusal"],
  ["a redirect to another page", page("/orders/7"), page("/cart"), "refusal"],
  ["a redirect to another new object", page("/orders/7"), page("/orders/8"), "success"],
  ["an unusual 202", got(201), got(202), "unknown"],
  ["a server error", got(201), got(503), "unknown"],
])("%s is read by the recorded response", (_, recorded, response, reading) => {
  expect(readResponse({ name: "A", response: recorded }, response, false).reading).toBe(reading);
});

test("an error inside a 200 keeps the status that the service has sent", () => {
  const refusal = { ...got(200, '{"kod":2002}'), learned: { status: 409, code: "2002", message: "" } };
  const read = (response: Parameters<typeof readResponse>[1]) =>
    readResponse({ name: "A", response: got(200, '{"kod":0}') }, response, false);
  expect(read(refusal)).toMatchObject({ status: 409, sentStatus: 200 });
  expect(read(got(409))).not.toHaveProperty("sentStatus");
});

const RESULT = '{"code":0,"data":{"id":7,"total":5}}';

test.each([
  ["another code without the result", {}, '{"code":17,"data":"kaputt"}', "unknown"],
  ["the same code without the result", {}, '{"code":0,"data":null}', "success"],
  ["a claim that the work was done before", {}, '{"alreadyPaid":true}', "success"],
  ["an error that a client reads", {}, '{"error":"no database"}', "refusal"],
  [
    "an error that the sender of a webhook ignores",
    { onceBy: "event", key: "evt_1" },
    '{"error":"no database"}',
    "success",
  ],
] as const)("after a fault, a 200 with %s", (_, promise, text, reading) => {
  expect(readResponse({ name: "A", response: got(200, RESULT), ...promise }, got(200, text), true).reading).toBe(
    reading,
  );
});

test("after a fault, a field that also varies between successes is no sign of an error", () => {
  const success = (at: number) => got(200, JSON.stringify({ code: 0, at, data: { id: 7, total: 5 } }));
  const error = got(200, '{"code":17,"at":3}');
  const varyingFields = new Set([success(2), error].flatMap((one) => varyingFieldsOf(one, success(1))));
  const recorded = { name: "A", response: success(1), varyingFields };
  expect(readResponse(recorded, got(200, '{"code":0,"at":3,"data":null}'), true).reading).toBe("success");
  expect(readResponse(recorded, error, true).reading).toBe("unknown");
});

const EVENTS = { "content-type": "text/event-stream" };
const LINES = { "content-type": "application/x-ndjson" };
const BEGIN = 'event: started\ndata: {"error":null}\n\n';
const DONE = 'event: done\ndata: {"id":7}\n\n';

function readStream(text: string, recorded: string, headers: Record<string, string>, isFaulted = false) {
  const [outcome, response] = [text, recorded].map((one) => {
    const reader = new ResponseReader();
    reader.add(Buffer.from(one));
    return reader.outcome(200, headers);
  });
  if (outcome === undefined || response?.kind !== "responded") throw new Error("expected two responses");
  return readResponse({ name: "A", response }, outcome, isFaulted).reading;
}

test.each([
  'event: error\ndata: {"message":"not saved"}\n\n',
  "event:response.failed\r\ndata: {}\r\n\r\n",
  'data: {"type":"RUN_ERROR","message":"not saved"}\n\n',
  'data: {"error":true}\n\ndata: [DONE]\n\n',
  "data: [ERROR] not saved\n\n",
])("a stream that ends with %j is a refusal, however long it is", (end) => {
  for (const begin of [BEGIN, BEGIN.repeat(1_000)])
    expect(readStream(begin + end, begin + DONE, EVENTS)).toBe("refusal");
});

test.each([
  ['{"event":"error","message":"not saved"}', "refusal"],
  ['{"errorMessage":"not saved"}', "refusal"],
  ['3:"not saved"', "refusal"],
  ['{"type":"done","errors":[],"failed":0,"text":"error"}', "success"],
])("lines of JSON that end with %s are a %s", (end, reading) => {
  expect(readStream(`{"step":1}\n${end}\n`, '{"step":1}\n{"type":"done"}\n', LINES)).toBe(reading);
});

test("an error event counts only if the recorded stream does not have it too", () => {
  const [skipped, recorded] = ["event: error\ndata: row 3\n\n", `event: error\ndata: row 3\n\n${DONE}`];
  expect([recorded, skipped + recorded].map((one) => readStream(one, recorded, EVENTS))).toEqual([
    "success",
    "refusal",
  ]);
});

test("after a fault, a stream is a success only with its last event", () => {
  expect([BEGIN, BEGIN + DONE].map((one) => readStream(one, BEGIN + DONE, EVENTS, true))).toEqual([
    "unknown",
    "success",
  ]);
});
