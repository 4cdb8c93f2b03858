import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { idemproof } from "../../harness/dev/testing/command.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-stores-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface Played {
  readonly code: number | null;
  readonly stderr: string;
  /** Scenarios that did not run. */
  readonly skipped: readonly string[];
  readonly stdout: string;
}

async function play(target: string, scenarios: readonly string[]): Promise<Played> {
  const reports = join(folder, target);
  const only = ["--only", scenarios.join(",")];
  const ran = await idemproof(["run", `targets/stores/${target}`, "--quick", ...only, "--report-dir", reports]);
  const report = JSON.parse(await readFile(join(reports, "report.json"), "utf8").catch(() => '{"scenarios":[]}')) as {
    readonly scenarios: readonly { readonly id: string; readonly verdict: string }[];
  };
  return { ...ran, skipped: report.scenarios.filter(({ verdict }) => verdict === "skip").map(({ id }) => id) };
}

const RACES = ["duplicates-at-once", "retry-after-answer"];

const STORE_FAULTS = ["store-evicts", "store-restarts", "store-fails-over"];

const NEEDS: Readonly<Record<string, string>> = {
  mysql: "mysql",
  "redis-before-postgres": "redis",
  "inbox-broker": "rabbitmq",
  "put-to-client-id": "toxiproxy",
};

describe.each([
  ["mysql", [...RACES, "look-alike-keys", "fault-before-commit", "store-restarts"]],
  ["redis-before-postgres", [...RACES, ...STORE_FAULTS]],
  ["sharded", [...RACES, "fault-before-commit"]],
  ["inbox-webhook", [...RACES, "signed-anew", "database-errors"]],
  ["inbox-broker", [...RACES, "orders-of-equal-requests", "database-errors"]],
  ["put-to-client-id", [...RACES, "other-payload-after-completion", "client-network"]],
])("the target %s", (target, scenarios) => {
  test("keeps every promise", { tags: NEEDS[target] ?? [] }, async () => {
    const { code, stdout, stderr, skipped } = await play(target, scenarios);
    expect(code, `${stderr}\n${stdout}`).toBe(0);
    expect(skipped).toEqual([]);
  });
});

test("the target redis-expiry keeps its promises in races, and shows each of its documented limits", {
  tags: "redis",
}, async () => {
  const { code, stdout, stderr, skipped } = await play("redis-expiry", [
    ...RACES,
    ...STORE_FAULTS,
    "fault-after-commit",
  ]);
  expect(code, `${stderr}\n${stdout}`).toBe(0);
  expect(skipped).toEqual([]);
  const shown = [...stdout.matchAll(/documented limit {2}twice, ([a-z-]+): .* seen \d+ times?/g)].map(
    ([, when]) => when,
  );
  expect(shown.sort(), stdout).toEqual([
    "after-crash",
    "after-eviction",
    "after-failover",
    "after-failure",
    "after-restart",
  ]);
});
