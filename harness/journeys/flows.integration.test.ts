// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { fileShopProject, flowsProject } from "../dev/testing/flows-project.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

async function run(files: Record<string, string>, ...routes: string[]) {
  const directory = await temporaryFiles(files);
  const flags = ["--quick", "--only", "race", "--json", ...routes.flatMap((route) => ["--route", route])];
  const { stdout } = await idemproof(["run", "target.yaml", ...flags], { directory });
  const report: Report = JSON.parse(stdout);
  return {
    directory,
    stdout,
    routes: report.routes ?? [],
    violations: report.invariants.flatMap((one) => one.violations),
  };
}

test("flows that trust their early step fail, also in a replay, and shorter-flow-failed spares the longer ones", async () => {
  const { violations, directory, stdout } = await run(flowsProject(false));
  expect(Object.fromEntries(violations.map(({ route }) => [route?.name, route?.problem]))).toEqual({
    "POST /checkout": "two clients both succeed after PUT /cart, although only one does if they take turns",
    "POST /visits": "two clients get the same visits.slot after GET /slots",
    "POST /bills": "two clients get the same bills.number after GET /bills/next",
    "POST /bills/:id/issue": "two clients get the same bills.number after GET /bills/next",
  });
  expect(stdout).toContain("shorter-flow-failed");
  // The service itself never refuses an enrolment, so it may allow more than its places.
  expect(stdout).toContain("in turn, `free` of GET /courses/:id shows no room");
  expect(stdout).toContain("journeys.smoke.staleRead.POST /courses/:id/enrol: refused");
  const { id = "", advice } = violations.find(({ message }) => message.includes("coupons.uses set to 499")) ?? {};
  expect(advice?.id).toBe("decide-in-writing-request");
  const replay = await idemproof(["again", "reports/latest/report.json", id, "--times", "1"], { directory });
  expect(replay.code, replay.stdout + replay.stderr).toBe(1);
});

test("a flow that only raises a question fails after the answer", async () => {
  const { violations } = await run(
    flowsProject(false, { staleRead: { "POST /courses/:id/enrol": "refused" } }),
    "/enrol",
  );
  expect(violations.map(({ route }) => route?.problem)).toEqual([
    "two clients both succeed after GET /courses/:id, although only one does if they take turns",
  ]);
});

test("limits in files are found: a stock beside a list of orders, and a maximum for a count of files", async () => {
  const [broken, fixed] = [await run(fileShopProject(false)), await run(fileShopProject(true))];
  expect(broken.violations.map(({ message }) => /\w+ set to \d+/.exec(message)?.[0]).sort()).toEqual([
    "most set to 1",
    "stock set to 2",
  ]);
  expect(fixed.violations).toEqual([]);
  expect(fixed.stdout).toMatch(/a whole second flow with \S+stock set to 2/);
  expect(fixed.stdout).not.toContain("staleRead");
});

test("a waiting list, a lost discount, a refusal, a later refusal, and an optimistic lock all pass", async () => {
  const { violations, stdout } = await run(flowsProject(true));
  expect(violations).toEqual([]);
  expect(stdout).toContain("a whole second flow with 29 more rows in enrolments");
  expect(stdout).not.toMatch(/second client did not run|staleRead/);
});

test("broken flows whose fields have unknown names get no tick", async () => {
  const renamed = (text: string) => text.replace("({ free:", "({ frei:").replaceAll(/(?<=as |\)\.)next/g, "folgende");
  const files = Object.entries(flowsProject(false)).map(([name, text]) => [name, renamed(text)]);
  const { routes } = await run(Object.fromEntries(files), "/enrol", "POST /bills");
  const reasonOf = (name: string) =>
    routes.find(({ route }) => route === name)?.cells?.find(({ situation }) => situation === "races")?.reason;
  expect(reasonOf("POST /courses/:id/enrol")).toContain("`frei` of GET /courses/:id may show that there is no room");
  expect(reasonOf("POST /bills")).toContain("keeps its `number`, although `folgende` of GET /bills/next has changed");
});

test("stale-read-allowed: the owner can accept such a flow", async () => {
  const { violations, stdout } = await run(
    flowsProject(false, { staleRead: { "POST /visits": "allowed" } }),
    "/visits",
  );
  expect(violations).toEqual([]);
  expect(stdout).toContain("stale-read-allowed");
});
