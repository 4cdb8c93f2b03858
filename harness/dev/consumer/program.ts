/**
 * Uses the public API as a user would: starts two concurrent runs, and aborts one. try.sh compiles and runs this file.
 */
import { check, defineTarget, explore, IdemproofError, type Progress, type Report, run } from "idemproof";

function assert(isTrue: boolean, claim: string): void {
  if (!isTrue) throw new Error(`not true: ${claim}`);
}

const small = { quick: true, only: ["retry-after-answer"] } as const;
const controller = new AbortController();
const onProgress = ({ type }: Progress): void => {
  if (type === "scenario") controller.abort();
};
const [report, aborted]: [Report, unknown] = await Promise.all([
  run("reference", small),
  run("reference", { ...small, signal: controller.signal, onProgress }).catch((error: unknown) => error),
]);
assert(report.passed, "the reference passes");
assert(aborted === controller.signal.reason, "the aborted run rejects with the reason of its signal");
assert(report.command === "npx idemproof run reference --quick", "the report names the installed command");
assert((await check(`${report.reportDir}/history.ndjson`)).passed, "the history passes again");

const explored = await explore("check-then-act");
assert(explored.verdict === "fail", "explore finds the race");

const target = defineTarget({
  name: "shop",
  urls: ["http://127.0.0.1:3000"],
  contract: "strict",
  operations: {
    order: { request: { method: "POST", path: "/orders", body: { items: [{ id: 1 }] } }, success: [201], outcome: [] },
  },
} as const);
defineTarget({
  name: "shop",
  // @ts-expect-error: a status is a number
  operations: { order: { request: { method: "POST", path: "/" }, success: ["201"], outcome: [] } },
});
// @ts-expect-error: there is no such verdict
assert(report.verdict !== "passed", "the report has types");
const refused = await explore(target).catch((error: unknown) => error);
assert(refused instanceof IdemproofError && refused.code === "unavailable", "explore refuses a target without `start`");
