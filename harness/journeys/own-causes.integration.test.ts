// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const TIMEOUT_MS = 400_000;
const ALL = "passes,members,letters";

async function club(routes: string, env: Record<string, string> = {}, more: object = {}) {
  const target = JSON.stringify({ ...studioTarget(routes, env, "club"), ...more });
  const directory = await temporaryFiles({ "target.yaml": target });
  const chosen = routes.split(",").flatMap((name) => ["--route", `POST /${name}`]);
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", ...chosen], { directory });
  const text = await readFile(join(directory, "out", "report.json"), "utf8");
  const { routes: found = [] }: Report = JSON.parse(text);
  return { text, output: ran.stdout + ran.stderr, results: found.map(({ result }) => result) };
}

test(
  "no failure comes from our ageing, our copy of a session, our restart, or our haste",
  async () => {
    const { text, output, results } = await club(ALL);
    expect(results, output).toEqual(["pass", "pass", "inconclusive"]);
    expect(output).toContain("work: { comesBackMs: 60000 }");
    expect(text).toContain("did not age passes.made_at");
    expect(text).toContain("its response ends that session");
    expect(text).not.toContain("row in boots");
  },
  TIMEOUT_MS,
);

test(
  "the broken twin of each route of the club fails",
  async () => {
    const { output, results } = await club(ALL, { BROKEN: "1" });
    expect(results, output).toEqual(["fail", "fail", "fail"]);
  },
  TIMEOUT_MS,
);

test.each([
  [{ BROKEN: "1" }, "fail"],
  [{}, "pass"],
])(
  "the time of a lock is aged, even if a failure goes away without that: %j is a %s",
  async (env, result) => {
    const { text, output, results } = await club("lockers", env);
    expect(results, output).toEqual([result]);
    expect(text).not.toContain("did not age");
  },
  TIMEOUT_MS,
);

test.each([
  [{ PASS_IS_DUE: "passes.made_at <= now()" }, "pass", "passes.made_at was not aged"],
  [{ PASS_KEY: "floor(extract(epoch from now() - made_at) / 30)" }, "inconclusive", "depends on that age"],
])(
  "the key of a call may depend on a stored time, but not on its age: %j is a %s",
  async (env, result, words) => {
    const { output, results } = await club("passes", env);
    expect([results, output], output).toEqual([[result], expect.stringContaining(words)]);
  },
  TIMEOUT_MS,
);

test.each([
  [{ BROKEN: "1" }, "fail"],
  [{}, "pass"],
])(
  "a stored time in the key of a call is aged once the request has finished: %j is a %s",
  async (env, result) => {
    const smoke = { ...studioTarget("dues", env, "club").journeys.smoke, retentionMs: 86_400_000 };
    const { text, output, results } = await club("dues", env, { journeys: { smoke } });
    expect(text, output).toContain("did not age dues.made_at");
    expect(results, output).toEqual([result]);
  },
  TIMEOUT_MS,
);

test.each([
  [5_000, "pass"],
  [0, "fail"],
])(
  "with comesBackMs of %d, work that waits for a sweep is a %s",
  async (comesBackMs, result) => {
    const { output, results } = await club("letters", comesBackMs ? { SWEEP_MS: "4000" } : {}, {
      work: { comesBackMs },
    });
    expect(results, output).toEqual([result]);
  },
  TIMEOUT_MS,
);

test.each([
  [{ BROKEN: "1" }, "fail", "the second user got the first user's tip"],
  [{}, "pass", "PASS"],
])(
  "the key of a user is tried for one who signs up later: %j is a %s",
  async (env, result, words) => {
    const { output, results } = await club("tips", env);
    expect([results, output], output).toEqual([[result], expect.stringContaining(words)]);
  },
  TIMEOUT_MS,
);
