import { expect, test } from "vitest";
import { row } from "../../dev/testing/trial-sketch.ts";
import type { TracedStatement } from "../../model/run/trace.ts";
import { withSoughtRow } from "./sought-rows.ts";

test.each([
  ["child = $1", "leaf", true],
  ["child = $1", "top", undefined],
  ["child = $1 and parent = $2", "leaf leaf", undefined],
  ["rank = $1", "7", undefined],
  ["owner = $1", "leaf", undefined],
])("a read of `%s` with %j asks for the new row: %s", (condition, values, isSought) => {
  const text = `select * from links where ${condition}`;
  const step = { type: "statement", kind: "read", text, reads: ["links"] } as unknown as TracedStatement;
  const changes = [row("links", { parent: "top", child: "leaf", rank: "1" })];
  const found = withSoughtRow({ step, values: `${text} ${values}` }, changes).step as TracedStatement;
  expect(found.seeksNewRow).toBe(isSought);
});
