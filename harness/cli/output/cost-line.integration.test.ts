import { expect, test } from "vitest";
import { partsAt } from "../../api/target/target-parts.ts";
import type { Target } from "../../model/target/target.ts";
import { costLine } from "./cost-line.ts";

const [{ target }] = await partsAt("reference");
const never = new AbortController().signal;

function withStart(change: Partial<Target["file"]["start"]>): Target {
  const { file } = target;
  return { ...target, file: { ...file, start: file.start && { ...file.start, ...change } } };
}

test("one line has the latency that a key adds on the reference, with its interval", async () => {
  expect(await costLine(target, {}, never)).toMatch(
    /^A new key adds (-?[\d.]+ ms|no measurable time) to the median latency \(95 % interval .+ ms.*\)\. Full benchmark: .* bench reference\n$/,
  );
});

test.each([
  ["does not start", { command: "exit 1" }],
  ["refuses the requests", { env: { ...target.file.start?.env, CALLERS: "other-token=carol" } }],
])("a service that %s gets one line without a figure, and no error", async (_, change) => {
  expect(await costLine(withStart(change), {}, never)).toMatch(/^The cost of a key was not measured \(.+\)\. .*\n$/);
});

test("an interrupted measurement gives no figure, and no error", async () => {
  expect(await costLine(target, {}, AbortSignal.abort())).toContain("not measured (interrupted)");
});
