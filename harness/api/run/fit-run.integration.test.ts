import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { serving } from "../../dev/testing/stage.ts";
import type { Report } from "../../report/report.ts";

/**
 * Runs against a correct service that handles one request at a time. `msOf(n)` is the duration of the n-th request with
 * a key.
 */
const FLAGS = ["--contract", "strict", "--responses-only", "--quick", "--json"];

async function runAgainst(msOf: (number: number) => number, ...args: readonly string[]) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-fit-run-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const counts = new Map<string, number>();
  let queue = Promise.resolve();
  let inFlight = 0;
  let most = 0;
  await using server = await serving((key, respond) => {
    inFlight += 1;
    most = Math.max(most, inFlight);
    const number = (counts.get(key) ?? 0) + 1;
    counts.set(key, number);
    queue = queue.then(async () => {
      await sleep(msOf(number));
      inFlight -= 1;
      respond(number > 1 ? { "idempotency-replayed": "true" } : {});
    });
  });
  const target = ["--url", server.url.href, "--request", "POST /orders", "--body", '{"note":"${operation}"}'];
  const { stdout } = await idemproof(["run", ...target, ...FLAGS, ...args], { directory });
  return { report: JSON.parse(stdout) as Report, most };
}

test("a slow service passes without a flag, and the report stores the load for a replay", async () => {
  const { report, most } = await runAgainst(() => 400, "--only", "retry-after-answer");
  expect(report.verdict).toBe("pass");
  expect(most).toBeLessThanOrEqual(report.recipe?.size.inFlightMax ?? 0);
  expect(report.recipe?.timeoutMs).toBeGreaterThan(10_000);
});

test("scenarios together keep --concurrency", async () => {
  const only = "throttled-clients,keys-with-suffixes,retry-after-answer,equal-spellings";
  const { report, most } = await runAgainst(() => 2, "--only", only, "--concurrency", "3");
  expect({ verdict: report.verdict, most }).toEqual({ verdict: "pass", most: 3 });
});

test("a burst that times out does not make a service count as lost", async () => {
  const args = ["--only", "duplicates-at-once", "--rounds", "1", "--concurrency", "8", "--timeout", "1500"];
  let fresh = -Infinity;
  // The burst of two uses four requests in total. The next new key belongs to the large burst.
  const msOf = (number: number): number => {
    fresh = number === 4 && fresh < 0 ? 0 : fresh + Number(number === 1);
    return number === 1 && fresh === 1 ? 2_000 : 1;
  };
  const { report } = await runAgainst(msOf, ...args);
  expect(report.scenarios[0]?.reasons.join()).toContain("got no response");
  expect(report.reasons.join()).not.toContain("lost");
});

test("the budget ends a scenario that would run for hours, and the checks for harm come first", async () => {
  const args = ["--only", "distinct-keys-at-once,duplicates-at-once", "--rounds", "5000", "--budget", "12s"];
  const { report } = await runAgainst(() => 5, ...args);
  const leftOut = { verdict: "skip", reasons: [expect.stringContaining("--budget")] };
  expect(report.scenarios).toMatchObject([
    { id: "duplicates-at-once", ...leftOut },
    { id: "distinct-keys-at-once", ...leftOut },
  ]);
  expect(report.verdict).toBe("inconclusive");
});
