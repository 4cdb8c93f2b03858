// @module-tag toxiproxy
// @module-tag redis
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const ROUTES = "asynq,list,table";

test.each([
  ["a duplicate that a job makes fails beside the sweeps of its queue", { BROKEN: "1" }, "fail"],
  ["a job that books once passes beside them", {}, "pass"],
])("%s", { timeout: 400_000 }, async (_, env, state) => {
  const { name, start } = studioTarget(ROUTES, { ...env, REDIS_URL: "${redis}" }, "sweeper");
  const target = { ...studioTarget(ROUTES, {}, "depot"), name, start: { ...start, replicas: 1 } };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target) });
  const run = ["run", "target.yaml", "--quick", "--json", "--verbose", "--only", "resource-used-up"];
  const { stdout, stderr } = await idemproof(run, { directory });
  const { routes = [] }: Report = JSON.parse(stdout || "{}");
  expect(
    routes.map(({ result }) => result),
    stderr + JSON.stringify(routes),
  ).toEqual([state, state, state]);
});
