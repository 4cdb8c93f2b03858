import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { TimedJob } from "../../../model/run/timed-job.ts";
import type { TargetFile } from "../../../model/target/target.ts";
import { alreadyRunning } from "../../../service/running-target.ts";
import type { HeldSession, Step } from "../../../service/store-proxy/held-session.ts";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";
import { Polls } from "../background/polls.ts";
import { Gate } from "../gate/gate.ts";
import { JobClock } from "./job-clock.ts";

const POLL = "select id from holds where ends_at < now()";
const WORK = "update holds set ends_at = null";
const POLLS: TimedJob = { kind: "polls", name: "polls" };

/** Sends one statement through the proxy on a new connection. `execute` simulates the database. */
function send(proxy: StoreProxy, sql: string, execute: () => string): Promise<string> {
  return new Promise((resolve) => {
    let result = "";
    const release = async () => {
      result = execute();
      await sleep(1);
      return { result, hasFailed: false };
    };
    proxy.admit((events) => {
      const session = { pid: null, release, deliver: () => resolve(result) } as unknown as HeldSession;
      const held = { session, statement: readStatement(sql), identity: sql } as Step;
      queueMicrotask(() => events.onHeld(held));
      return Object.assign(session, { held });
    });
  });
}

test("polls that have piled up in one process do not race in a baseline, which would excuse that race in a trial", async () => {
  const [proxy, polls] = [new StoreProxy(), new Polls()];
  const running = { ...alreadyRunning({} as TargetFile), storeProxies: [proxy] };
  using gate = new Gate(running, polls, new Map());
  const statement = readStatement(POLL);
  for (const at of [0, 100, 200])
    polls.note(statement.text, statement, { process: 0, at, result: "SELECT 0", isUnasked: true });
  let done = 0;
  const poll = async (): Promise<void> => {
    if ((await send(proxy, POLL, () => (done > 0 ? "SELECT 0" : "SELECT 1"))) === "SELECT 0") return;
    await send(proxy, WORK, () => {
      done += 1;
      return "UPDATE 1";
    });
  };
  const clock = new JobClock(() => running, gate, polls);
  clock.hold([POLLS]);
  const piled = [poll(), poll(), poll()];
  await sleep(20);
  expect(done).toBe(0);
  await clock.runAside(POLLS);
  await Promise.all([...piled, poll()]);
  expect(done).toBe(1);
});
