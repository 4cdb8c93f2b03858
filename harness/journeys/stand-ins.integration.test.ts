import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { reportSchema } from "../report/report.ts";

test("only a call to a stand-in costs a tick, and the address of a mock fails no key", {
  timeout: 200_000,
}, async () => {
  const { start, ...rest } = studioTarget("charges,orders,refunds,payouts,grants", {}, "stand-in");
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
    onOneReplica: lacking("duplicates on two replicas").map(({ route }) => route),
    failed: routes.filter(({ result }) => result === "fail").map(({ route }) => route),
  }).toEqual({ unmocked: ["POST /charges"], onOneReplica: ["POST /payouts"], failed: ["POST /grants"] });
});
