/** Property tests of our small parsers. The large parsers have their own test files. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { budgetOf } from "../../cli/options/budget.ts";
import { Failure } from "../../core/fail.ts";
import { pointerTo, stepsOf } from "../../core/json.ts";
import { inLayout } from "../../core/payload-text.ts";
import { filledIn } from "../../core/placeholder.ts";
import { curlRequest } from "../../http/curl/curl-request.ts";
import { thresholdOf } from "../../load/bench/threshold.ts";
import { csvRecords } from "../../operations/probes/csv.ts";
import { FrameSplitter, methodFrame } from "../../service/broker/frames.ts";
import { acknowledgementOf, methodOf } from "../../service/broker/methods.ts";
import { readStatement } from "../../service/store-proxy/statement.ts";
import { PacketReader, packet } from "../../service/stores/mysql/packets.ts";

function holds<Value>(sentence: string, values: fc.Arbitrary<Value>, check: (value: Value) => void): void {
  test(sentence, () => fc.assert(fc.property(values, check), { seed: 1, numRuns: 300 }));
}

const textOf = (...parts: string[]): fc.Arbitrary<string> => fc.string({ unit: fc.constantFrom(...parts) });
const tableOf = (field: fc.Arbitrary<string>) => fc.array(fc.array(field, { minLength: 2 }));
const streams = fc.tuple(fc.array(fc.uint8Array().map((bytes) => Buffer.from(bytes))), fc.integer({ min: 1, max: 20 }));

function inPieces(parts: readonly Buffer[], size: number): readonly Buffer[] {
  const bytes = Buffer.concat(parts);
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => bytes.subarray(at * size, (at + 1) * size));
}

function expectNoCrash(read: () => unknown): void {
  try {
    read();
  } catch (error) {
    expect(error).toBeInstanceOf(Failure);
  }
}

holds("quoted CSV is read as it was written", tableOf(textOf("a", '"', ",", "\n", "\r", "é")), (rows) => {
  const lines = rows.map((row) => row.map((field) => `"${field.replaceAll('"', '""')}"`).join(","));
  expect(csvRecords(lines.join("\r\n"))).toEqual(rows);
});

holds("bare fields of CSV lose nothing to a quote within them", tableOf(textOf("a", '5"', " ")), (rows) => {
  expect(csvRecords(rows.map((row) => row.join(",")).join("\n"))).toEqual(rows);
});

holds("a pointer gives back its names", fc.array(textOf("~", "/", "0", "1", "a")), (names) => {
  expect(stepsOf(names.map(pointerTo).join(""))).toEqual(names);
});

holds("JSON means the same in another layout", fc.json(), (text) => {
  expect(JSON.parse(inLayout(text, { isReversed: true, indent: " " }))).toEqual(JSON.parse(text));
});

holds("names without a value stay as they are", textOf("${", "}", "a", "${constructor}", "${__proto__}"), (text) => {
  expect(filledIn(text, { port: "1" })).toBe(text);
});

holds("a time is the sum of its parts", fc.tuple(fc.integer({ min: 1, max: 99 }), fc.nat(59)), ([minutes, seconds]) => {
  expect(budgetOf(`${minutes}min ${seconds}s`)).toBe((minutes * 60 + seconds) * 1000);
});

holds("packets of MySQL are found wherever the stream is cut", streams, ([payloads, size]) => {
  const reader = new PacketReader();
  const written = payloads.map((payload) => packet(0, payload));
  expect(
    inPieces(written, size)
      .flatMap((piece) => [...reader.read(piece)])
      .map(({ payload }) => payload),
  ).toEqual(payloads);
});

holds("frames of AMQP are found wherever the stream is cut", streams, ([payloads, size]) => {
  const splitter = new FrameSplitter();
  const written = payloads.map((payload) => methodFrame(1, payload));
  expect(
    inPieces(written, size)
      .flatMap((piece) => [...splitter.add(piece)])
      .map(({ payload }) => payload),
  ).toEqual(payloads);
});

holds("an acknowledgement keeps its tag", fc.bigInt(0n, 2n ** 64n - 1n), (tag) => {
  expect(methodOf(acknowledgementOf(tag))).toMatchObject({ name: "ack", tag });
});

holds("a text in SQL is never read as SQL", textOf("''", '"', ";", "--", "/*", "$$", " delete from b "), (text) => {
  expect(readStatement(`select * from a where x = '${text}'`)).toMatchObject({
    kind: "read",
    reads: ["a"],
    writes: [],
  });
});

holds("a threshold is read or refused in words", textOf("replay", ".p50", ".ratio", "<", "<1", "ms", "."), (text) => {
  expectNoCrash(() => thresholdOf(text));
});

const CURL_WORDS = ["-X", "POST", "-H", "a: b", "-d", "{}", "--url", "http://localhost/a", "http://", "-u", ""];

holds("a curl command is read or refused in words", fc.array(fc.constantFrom(...CURL_WORDS)), (words) => {
  expectNoCrash(() => curlRequest(["curl", ...words]));
});
