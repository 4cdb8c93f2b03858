import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { serving, stageAt } from "../../dev/testing/stage.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Scenario, Step } from "../../model/run/scenario.ts";
import { Failpoints } from "../../service/failpoints.ts";
import { play } from "./scenario-runner.ts";

const SCENARIO: Scenario = { id: "tested", title: "", requirement: "", exercises: [], plan: () => ({ skip: "" }) };
const AGAIN = { remedy: "run-again", reason: "it missed", operations: [] } as const;
const STEPS: readonly Step[] = [
  {
    do: "during",
    fault: { fault: "throw", at: { operation: "struck", phase: "claimed", pass: 1 } },
    steps: [{ do: "send", attempts: [{ operation: "struck", endpoint: "create", caller: "alice" }] }],
  },
];

test("a repeat has fresh names, and its fault makes up for one that never fired", async () => {
  await using failpoints = await Failpoints.open();
  await using target = await asking(failpoints, { from: 2 });
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const path = join(directory, "history.ndjson");
  try {
    {
      await using stage = await stageAt(target.url, failpoints, path);
      const again = await play(stage, SCENARIO, STEPS);
      await again(stage, AGAIN);
    }
    const [history] = (await readHistory(path)).scenarios;
    expect(history?.scenario.finished).toBe(true);
    expect(history?.missedFaults).toEqual([]);
    expect(history?.faults.map(({ operation }) => operation)).toEqual(["tested/struck~2"]);
    expect(history?.attempts.map(({ attempt }) => attempt.operation)).toEqual(["tested/struck", "tested/struck~2"]);
    expect(new Set(target.keys).size).toBe(2);
  } finally {
    await rm(directory, { recursive: true });
  }
});

test("an attempt that fails on its way to the phase at which a fault waits for it is sent again, until it is there", async () => {
  await using failpoints = await Failpoints.open();
  const asked: string[] = [];
  await using target = await serving(async (key, respond) => {
    asked.push(key);
    if (asked.length < 3) return respond({ status: "503" });
    await fetch(failpoints.url, { method: "POST", body: JSON.stringify({ phase: "claimed", key, replica: "0" }) });
    respond({ status: "500" });
  });
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const [step] = STEPS as readonly [Extract<Step, { do: "during" }>];
  const patient = { operation: "struck", endpoint: "create", caller: "alice", waitsUntilFired: true };
  try {
    await using stage = await stageAt(target.url, failpoints, join(directory, "history.ndjson"));
    await play(stage, SCENARIO, [{ ...step, steps: [{ do: "send", attempts: [patient] }] }]);
    expect(asked).toHaveLength(3);
    expect(new Set(asked).size).toBe(1);
    // If no fault is armed for the operation, its failed request is not retried.
    asked.length = 0;
    await play(stage, SCENARIO, [{ do: "send", attempts: [{ ...patient, operation: "unplaced" }] }]);
    expect(asked).toHaveLength(1);
  } finally {
    await rm(directory, { recursive: true });
  }
});

test("a client that stops sends nothing after its success, except to a fault that only a retry can reach", async () => {
  await using failpoints = await Failpoints.open();
  const statuses = ["503", "201", "201", "500"];
  await using target = await serving((_, respond) => respond({ status: statuses.shift() ?? "201" }));
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const path = join(directory, "history.ndjson");
  const one = { operation: "one", endpoint: "create", caller: "alice", stopsAtSuccess: true };
  const sent = (operation: string): Step => ({ do: "send", attempts: [{ ...one, operation }] });
  const faulted = (operation: string) => {
    const fault = { fault: "throw", at: { operation, phase: "claimed", pass: 1 } } as const;
    return { do: "during", fault, mayMiss: true, steps: [sent(operation)] } as const;
  };
  try {
    {
      await using stage = await stageAt(target.url, failpoints, path);
      await play(stage, SCENARIO, [
        { do: "send", attempts: [one, one, one] },
        { do: "persist", attempts: [one] },
        { do: "start", attempts: [one] },
        { do: "burst", barrier: "none", attempts: [one, one] },
        faulted("one"),
        sent("one"),
        sent("failed"),
        { ...faulted("twin of failed"), afterSuccessOf: "failed" },
        { ...faulted("twin of one"), afterSuccessOf: "one" },
      ]);
    }
    const attempts = (await readHistory(path)).scenarios[0]?.attempts ?? [];
    expect(attempts.map(({ attempt }) => attempt.operation).filter((name) => !name.includes("recovery"))).toEqual(
      ["one", "one", "one", "failed", "twin of one"].map((name) => `tested/${name}`),
    );
  } finally {
    await rm(directory, { recursive: true });
  }
});

test("no operation is attempted again when its retention is over", async () => {
  const asked: string[] = [];
  await using target = await serving((key, respond) => {
    asked.push(key);
    respond({});
  });
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const one = { operation: "one", endpoint: "create", caller: "alice" };
  const retry: readonly Step[] = [
    { do: "send", attempts: [one] },
    { do: "persist", attempts: [one] },
    { do: "burst", barrier: "none", mayMiss: true, attempts: [one, one] },
  ];
  try {
    await using stage = await stageAt(target.url, null, join(directory, "history.ndjson"));
    const contract = { ...stage.target.contract, retentionMs: 1_000 };
    const forgetful = { ...stage, target: { ...stage.target, contract } };
    await play(forgetful, SCENARIO, [{ do: "send", attempts: [one] }, { do: "wait", ms: 1_000 }, ...retry]);
    expect(asked).toHaveLength(1);
    await play(stage, SCENARIO, retry);
    expect(asked).toHaveLength(5);
  } finally {
    await rm(directory, { recursive: true });
  }
});

test("what was sent while a fault was active and is lost when it is healed says nothing about the service", async () => {
  await using failpoints = await Failpoints.open();
  const SILENT = 4;
  let requests = 0;
  await using target = await serving(async (key, respond) => {
    requests += 1;
    if (requests <= SILENT) return;
    await fetch(failpoints.url, { method: "POST", body: JSON.stringify({ phase: "claimed", key, replica: "0" }) });
    respond({});
  });
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const [step] = STEPS as readonly [Extract<Step, { do: "during" }>];
  const silent = Array.from({ length: SILENT }, (_, number) => ({
    operation: `silent-${number}`,
    endpoint: "create",
    caller: "alice",
  }));
  try {
    await using stage = await stageAt(target.url, failpoints, join(directory, "history.ndjson"));
    const steps: readonly Step[] = [
      { ...step, steps: [{ do: "start", attempts: silent }, { do: "wait", ms: 100 }, ...step.steps] },
      { do: "join" },
      { do: "send", attempts: silent },
    ];
    await expect(play({ ...stage, timeoutMs: 400 }, SCENARIO, steps)).resolves.toBeDefined();
  } finally {
    await rm(directory, { recursive: true });
  }
});

test("a fault that the service's own reconciler forestalled is reported, and causes no warning", async () => {
  await using failpoints = await Failpoints.open();
  await using target = await serving(async (key, respond) => {
    await fetch(failpoints.url, { method: "POST", body: JSON.stringify({ phase: "reconciling", key, replica: "" }) });
    respond({});
  });
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const path = join(directory, "history.ndjson");
  try {
    {
      await using stage = await stageAt(target.url, failpoints, path);
      await play(stage, SCENARIO, STEPS);
    }
    const [history] = (await readHistory(path)).scenarios;
    expect(history?.missedFaults).toEqual([]);
    expect(history?.forestalledFaults).toMatchObject([{ words: expect.stringContaining("claimed of tested/struck") }]);
  } finally {
    await rm(directory, { recursive: true });
  }
});

test("a race in a repeat makes up for a burst on a used key that never overlapped", async () => {
  await using failpoints = await Failpoints.open();
  // The target's timestamps show the first three requests one after another, and all later ones overlapping.
  let requests = 0;
  await using target = await serving((_, respond) => {
    requests += 1;
    const [arrived, responded] = requests < 4 ? [requests * 10, requests * 10 + 1] : [100, 200];
    respond({ arrived: `${arrived}`, answered: `${responded}` });
  });
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const path = join(directory, "history.ndjson");
  const plan = { operation: "raced", endpoint: "create", caller: "alice" };
  try {
    {
      await using stage = await stageAt(target.url, failpoints, path);
      const again = await play(stage, SCENARIO, [
        { do: "send", attempts: [plan] },
        { do: "burst", barrier: "last-body-byte", attempts: [plan, plan] },
      ]);
      await again(stage, AGAIN);
    }
    const [history] = (await readHistory(path)).scenarios;
    expect(history?.receipts.map(({ inFlight }) => inFlight)).toEqual([1, 2]);
    expect(history?.scenario.unraced).toBe(0);
  } finally {
    await rm(directory, { recursive: true });
  }
});

test.each([
  ["201", 1],
  ["409", 0],
])("duplicates that should meet a holder which has got %s count as %i missed faults", async (status, missed) => {
  await using target = await serving((_, respond) => respond({ status }));
  const directory = await mkdtemp(join(tmpdir(), "idemproof-play-"));
  const path = join(directory, "history.ndjson");
  const plan = { operation: "held", endpoint: "create", caller: "alice" };
  try {
    {
      await using stage = await stageAt(target.url, null, path);
      await play(stage, SCENARIO, [
        { do: "send", attempts: [plan] },
        { do: "burst", barrier: "last-body-byte", mayMiss: true, meetsHolders: true, attempts: [plan, plan] },
      ]);
    }
    expect((await readHistory(path)).scenarios[0]?.missedFaults).toHaveLength(missed);
  } finally {
    await rm(directory, { recursive: true });
  }
});

/** Starts a server that reaches its only failpoint from request number `from` on. Earlier requests miss the fault. */
async function asking(
  failpoints: Failpoints,
  { from }: { readonly from: number },
): Promise<{ readonly url: URL; readonly keys: string[] } & AsyncDisposable> {
  const keys: string[] = [];
  const server = await serving(async (key, respond) => {
    keys.push(key);
    const question = JSON.stringify({ phase: "claimed", key, replica: "0" });
    if (keys.length >= from) await fetch(failpoints.url, { method: "POST", body: question });
    respond({});
  });
  return { ...server, keys };
}
