import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, runProcess } from "../testing/command.ts";

test("the benchmark says how many interleavings there are and how long one takes", async () => {
  const program = join(import.meta.dirname, "explore.js");
  const { stdout } = await runProcess(process.execPath, [program, "targets/zoo/check-then-act"], {
    directory: PROJECT,
  });
  expect(stdout).toMatch(
    /^orders-of-equal-requests create-order fresh: [1-9]\d* interleavings, 0 left, [\d.]+ s, median [\d.]+ ms$/m,
  );
});
