/** What each fault does to the processes of a real environment, and to their calls. */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { during, type ProcessFault } from "../../dev/testing/fault-tests.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import type { FaultStep } from "../../model/run/fault.ts";
import type { Directive, Injected } from "../../model/run/injection.ts";
import { Environment } from "../../service/environment.ts";
import { STORES } from "../../service/stores/list.ts";
import { readTarget } from "../../target-file/target-file.ts";

const SERVER = `exec ${process.execPath} ${join(import.meta.dirname, "../../dev/testing/observed-server.js")}`;
/** How long a test waits to confirm that a process stays silent. */
const SILENCE_MS = 300;
const PATIENCE = { timeout: 30_000 };
const DAY_MS = 24 * 3_600_000;

/** The messages from the processes, such as the heartbeat `/beat/<id of the process start>`. */
const told: string[] = [];
const listener = createServer(({ url = "" }, response) => response.end(() => told.push(url)));
let folder = "";
let environment: Environment;

beforeAll(async () => {
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const BEATS = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  folder = await writeTargetFolder(await mkdtemp(join(tmpdir(), "idemproof-process-faults-")), {
    start: {
      command: SERVER,
      beside: { jobs: `${SERVER} worker` },
      env: { PORT: "${port}", PROCESSOR: "${processor}", BEATS },
      redeploy: { env: { VERSION: "second" } },
    },
  });
  environment = await Environment.open(await readTarget(folder), {
    stores: STORES,
    stage: "calm",
    usesLinks: false,
    logs: join(folder, "logs"),
    secrets: [],
    signal: new AbortController().signal,
    onStep: () => undefined,
  });
});
afterAll(async () => {
  await environment[Symbol.asyncDispose]();
  listener.close().closeAllConnections();
  await rm(folder, { recursive: true, force: true });
});

async function fired(step: FaultStep, meanwhile: (injected: Injected) => unknown, worker?: string): Promise<void> {
  const { controls } = environment.target;
  expect(await during(step, { controls, ...(worker && { worker }) }, meanwhile)).toEqual({ hasFired: true });
}

async function replica(signal: AbortSignal | null = null): Promise<{ start: string; version: string; now: number }> {
  const response = await fetch(environment.target.urls[0] ?? "", { signal, headers: { connection: "close" } });
  return (await response.json()) as Awaited<ReturnType<typeof replica>>;
}

const beats = (): readonly string[] => told.filter((words) => words.startsWith("/beat/"));

async function nextBeat(): Promise<string | undefined> {
  const { length } = beats();
  return vi.waitUntil(() => beats()[length], PATIENCE);
}

async function pauses(step: FaultStep): Promise<void> {
  const { start } = await replica();
  await fired(step, () => expect(replica(AbortSignal.timeout(SILENCE_MS))).rejects.toThrow(/timeout/));
  expect(await replica()).toMatchObject({ start });
}

async function ends(step: FaultStep, isAsked: boolean): Promise<void> {
  const { start } = await replica();
  await fired(step, () => expect(replica()).rejects.toThrow("fetch failed"));
  expect((await replica()).start).not.toBe(start);
  expect(told.includes(`/asked-to-end/${start}`)).toBe(isAsked);
}

/** Checks only the directive that a fault sends. The failpoint tests show that a process obeys each directive. */
function directs(step: FaultStep, expected: Directive): () => Promise<void> {
  return () => fired(step, ({ directive }) => expect(directive).toEqual(expected));
}

const TESTS: Record<ProcessFault, () => Promise<void>> = {
  "pause-replica": () => pauses({ fault: "pause-replica" }),
  "kill-replica": () => ends({ fault: "kill-replica" }, false),
  "stop-replica": () => ends({ fault: "stop-replica" }, true),

  async "kill-command"() {
    const { start } = await replica();
    await nextBeat();
    const earlier = new Set(beats());
    const run = environment.target.commands?.exchange(`(${SERVER} worker) & wait`, 0, 0);
    run?.release();
    const ofChild = await vi.waitUntil(() => beats().findLast((beat) => !earlier.has(beat)), PATIENCE);
    await fired({ fault: "kill-command" }, () => undefined);
    expect(await run?.outcome).toEqual({ kind: "indeterminate", reason: "killed", detail: "SIGKILL" });
    // Wait for the heartbeats that were already sent.
    await sleep(SILENCE_MS);
    const { length } = beats();
    await vi.waitUntil(() => beats().length > length + 2, PATIENCE);
    expect(beats().slice(length)).not.toContain(ofChild);
    expect(await replica()).toMatchObject({ start });
  },

  async redeploy() {
    await fired({ fault: "redeploy" }, async () => expect(await replica()).toMatchObject({ version: "second" }));
    expect(await replica()).toMatchObject({ version: "first" });
  },

  async "skewed-clock"() {
    const isAhead = async (): Promise<boolean> => (await replica()).now > Date.now() + DAY_MS;
    await fired({ fault: "skewed-clock" }, async () => expect(await isAhead()).toBe(true));
    expect(await isAhead()).toBe(false);
  },

  async "kill-worker"() {
    const before = await nextBeat();
    await fired({ fault: "kill-worker" }, () => undefined, "jobs");
    await expect.poll(nextBeat, PATIENCE).not.toBe(before);
    await ends({ fault: "kill-worker" }, false);
  },

  async "pause-worker"() {
    const before = await nextBeat();
    const fallsSilent = async (): Promise<void> => {
      // Wait for the heartbeats that were already sent.
      await sleep(SILENCE_MS);
      const { length } = beats();
      await sleep(SILENCE_MS);
      expect(beats()).toHaveLength(length);
    };
    await fired({ fault: "pause-worker" }, fallsSilent, "jobs");
    expect(await nextBeat()).toBe(before);
    await pauses({ fault: "pause-worker" });
  },

  async processor() {
    const charge = async (key: string): Promise<number> => {
      const body = JSON.stringify({ amount: "1999", currency: "usd", reference: "order" });
      const request = { method: "POST", headers: { "idempotency-key": key }, body };
      return (await fetch(`${environment.target.processor?.url}/charges`, request)).status;
    };
    const step = { fault: "processor", operation: "order", behaviours: [{ do: "decline" }] } as const;
    await fired(step, async () => expect(await charge("first")).toBe(402));
    expect(await charge("second")).toBe(201);
  },

  delay: directs({ fault: "delay", ms: 70 }, { do: "delay", ms: 70 }),
  throw: directs({ fault: "throw" }, { do: "throw" }),
  hang: directs({ fault: "hang" }, { do: "hang" }),
  "slow-commit": directs({ fault: "slow-commit", ms: 70 }, { do: "delay", ms: 70 }),
  "slow-worker": directs({ fault: "slow-worker", ms: 70 }, { do: "delay", ms: 70 }),
  "commit-refused": directs({ fault: "commit-refused" }, { do: "throw" }),
  "worker-error": directs({ fault: "worker-error" }, { do: "throw" }),
};

for (const [fault, check] of Object.entries(TESTS))
  test(
    `${fault} does what its name says, until it is healed`,
    { tags: fault === "skewed-clock" ? "faketime" : [] },
    check,
  );
