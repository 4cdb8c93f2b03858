import fc from "fast-check";
import { expect, test } from "vitest";
import { readCommand } from "./command.ts";
import { RespReader, replyText, wordsOf } from "./resp.ts";

const text = fc.string({ unit: "binary", maxLength: 20 });
const bulk = text.map((value) => `$${Buffer.byteLength(value)}\r\n${value}\r\n`);
const { value } = fc.letrec<{ value: string; many: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom("+OK\r\n", "$-1\r\n", "*-1\r\n", "_\r\n", ":42\r\n", "-ERR no\r\n", "*0\r\n"),
    bulk,
    tie("many"),
  ),
  many: fc.oneof(
    fc.array(tie("value"), { maxLength: 3 }).map((parts) => `*${parts.length}\r\n${parts.join("")}`),
    fc.tuple(tie("value"), tie("value")).map((parts) => `%1\r\n${parts.join("")}`),
  ),
}));

test("however the network cuts the bytes, the values are the same", () => {
  fc.assert(
    fc.property(fc.array(value, { maxLength: 5 }), fc.array(fc.nat(200), { maxLength: 8 }), (values, cuts) => {
      const stream = Buffer.from(values.join(""));
      const ends = [...new Set([...cuts.map((cut) => Math.min(cut, stream.length)), stream.length])].sort(
        (a, b) => a - b,
      );
      const reader = new RespReader();
      const read = ends.flatMap((end, index) => [...reader.read(stream.subarray(ends[index - 1] ?? 0, end))]);
      expect(read.map(String)).toEqual(values.map((one) => String(Buffer.from(one))));
    }),
    { seed: 1, numRuns: 300 },
  );
});

test("the words of a command are its texts, also if it is one line", () => {
  expect(wordsOf(Buffer.from("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$4\r\nb\r\nc\r\n"))).toEqual(["SET", "a", "b\r\nc"]);
  expect(wordsOf(Buffer.from("PING now\r\n"))).toEqual(["PING", "now"]);
});

test.each([
  ["+OK\r\n", "OK"],
  ["$-1\r\n", "null"],
  ["$2\r\nhi\r\n", "hi"],
  ["*2\r\n:1\r\n:2\r\n", "2 values"],
  ["-NOSCRIPT missing\r\n", "error NOSCRIPT missing"],
])("the reply %j is described as %s", (reply, words) => {
  expect(replyText(Buffer.from(reply))).toBe(words);
});

test("a command says which keys it reads and writes, and reads equally for other keys", () => {
  const key = "idem:0b7e4b1c-3b0c-4c5e-9d3e-1f2a3b4c5d6e";
  expect(readCommand(["SET", key, "1", "NX", "PX", "30000"])).toMatchObject({
    text: "set idem:? ? NX PX ?",
    kind: "write",
    writes: [key],
  });
  expect(readCommand(["GET", key])).toMatchObject({ kind: "read", reads: [key], writes: [] });
  expect(readCommand(["EVAL", "return 1", "1", key, "x"])).toMatchObject({ kind: "write", writes: [key] });
  expect(readCommand(["HELLO", "3"])).toMatchObject({ kind: "none" });
  expect(readCommand(["SETEX", "k", "60", "!\ufffd\u0005a"]).text).toBe("setex k ? ?");
});
