import { expect, test } from "vitest";
import { boundValues } from "./bound-values.ts";

const UUID = "0123abcd-0123-4123-8123-0123456789ab";
const BODY = Buffer.from(`0001 0001 0003 00000010 ${UUID} ffffffff 00000004 0000002a 0000`.replace(/[ -]/g, ""), "hex");

test("a binary UUID and a binary integer can be found as text", () => {
  expect(boundValues(BODY)).toEqual([expect.stringContaining(UUID), "null", expect.stringMatching(/ 42$/)]);
});

test("a message that breaks off anywhere is read without an error", () => {
  for (const length of BODY.keys()) expect(() => boundValues(BODY.subarray(0, length))).not.toThrow();
});
