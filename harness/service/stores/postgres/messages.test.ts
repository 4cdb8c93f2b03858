import fc from "fast-check";
import { expect, test } from "vitest";
import { BodyReader, MessageReader, message } from "./messages.ts";

const sent = fc.array(fc.tuple(fc.constantFrom("Q", "P", "Z", "D"), fc.uint8Array({ maxLength: 40 })), {
  maxLength: 8,
});

test("messages are the same however the network cut their bytes", () => {
  fc.assert(
    fc.property(sent, fc.array(fc.nat(12), { maxLength: 60 }), (messages, cuts) => {
      const all = Buffer.concat(messages.map(([type, body]) => message(type, Buffer.from(body))));
      const reader = new MessageReader(true);
      const found: string[] = [];
      let at = 0;
      for (const length of [...cuts, all.length]) {
        for (const one of reader.read(all.subarray(at, at + length))) found.push(one.bytes.toString("hex"));
        at = Math.min(all.length, at + length);
      }
      expect(found).toEqual(messages.map(([type, body]) => message(type, Buffer.from(body)).toString("hex")));
    }),
    { seed: 20261224, numRuns: 500 },
  );
});

test("a client's first message has no type, and the next ones do", () => {
  const reader = new MessageReader(false);
  const startup = message("", Buffer.from([0, 3, 0, 0, 0]));
  const types: string[] = [];
  for (const one of reader.read(Buffer.concat([startup, message("Q", "select 1")]))) {
    types.push(one.type);
    if (one.type === "") reader.beginTyped();
    else expect(new BodyReader(one).text()).toBe("select 1");
  }
  expect(types).toEqual(["", "Q"]);
});
