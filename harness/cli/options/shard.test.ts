import { Command } from "commander";
import { expect, test } from "vitest";
import { addShardOptions } from "./shard.ts";

function parsed(...args: string[]) {
  const command = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  return addShardOptions(command).parse(args, { from: "user" }).opts();
}

test("--shard counts from 1", () => {
  expect(parsed("--shard", "4/4")).toEqual({ shard: { index: 4, count: 4 } });
  expect(() => parsed("--shard", "0/4")).toThrow("Add 1 to an index that starts at 0");
});

test.each(["", "2", "/4", "5/4", "1/0", "1.5/4", "-1/4", "1/4/2", "1/1001"])("%j is not a shard", (text) => {
  expect(() => parsed("--shard", text)).toThrow("such as 2/4");
});

test("a variable that was never set is not a name", () => {
  expect(() => parsed("--run-name", "")).toThrow("Expected a name");
});
