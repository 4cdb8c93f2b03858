import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../../dev/testing/command.ts";
import { partsAt } from "../target/target-parts.ts";
import { engineOptionsOf } from "./engine-options.ts";
import { sizeOf } from "./run-size.ts";

test("the command that tests a route again compares with the same base", async () => {
  const [part] = await partsAt(join(PROJECT, "targets/examples/wallet/target.yaml"));
  const { signal } = new AbortController();
  const setting = { size: sizeOf({}), directory: "reports", signal, progress: { step() {}, scenario() {} } };
  expect(engineOptionsOf(part, { against: "origin/main" }, setting).command).toMatch(/ --against origin\/main$/);
  expect(engineOptionsOf(part, {}, setting).command).not.toContain("--against");
});
