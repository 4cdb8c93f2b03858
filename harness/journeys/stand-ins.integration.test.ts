import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { reportSchema } from "../report/report.ts";

const ROUTES = "charges,deposits,quotes,transfers,orders,refunds,payouts,grants";

test("only a call to a stand-in costs a tick, and the address of a mock fails no key", {
  tags: "linux",
  timeout: 200_000,
}, async () => {
  const { start, ...rest } = studioTarget(ROUTES, { POLL_MS: "40" }, "stand-in");
  const journeys = { smoke: { command: `${start.command} test` } };
  const target = { ...rest, start: { ...start, sandbox: true }, journeys };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target) });
  const options = ["--quick", "--json", "--no-minimise", "--only", "retry-after-answer"];
  const { stdout } = await idemproof(["run", "target.yaml", ...options], { directory });
  const routes = reportSchema.parse(JSON.parse(stdout)).routes ?? [];
  const lacking = (id: string) =>
    routes.filter(({ cells }) => cells?.some(({ candidates }) => candidates?.some((one) => one.id === id)));
  expect({
    unmocked: lacking("an error in a call that reaches no mock").map(({ route }) => route),
    uncounted: lacking("a count of the calls that reach no mock").map(({ route }) => route),
    blocked: routes.filter(({ result }) => result === "inconclusive").map(({ route }) => route),
    onOneReplica: lacking("duplicates on two replicas").map(({ route }) => route),
    failed: routes.filter(({ result }) => result === "fail").map(({ route }) => route),
  }).toEqual({
    unmocked: ["POST /charges", "POST /deposits", "POST /quotes", "POST /transfers"],
    uncounted: ["POST /charges", "POST /deposits", "POST /transfers"],
    blocked: ["POST /charges", "POST /transfers"],
    onOneReplica: ["POST /payouts"],
    failed: ["POST /grants"],
  });
});
