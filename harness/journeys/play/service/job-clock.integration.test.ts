import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startHooked } from "../../../dev/testing/hooked-program.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { TimedJob } from "../../../model/run/timed-job.ts";
import type { TargetFile } from "../../../model/target/target.ts";
import { LineHook } from "../../../service/hooks/line-hook.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import { alreadyRunning } from "../../../service/running-target.ts";
import { Polls } from "../background/polls.ts";
import { Gate } from "../gate/gate.ts";
import { JobClock } from "./job-clock.ts";

/** The job is silent at first, as when a busy machine gives its thread no time. */
const APP = `import time
def sweeper():
    while True:
        time.sleep(3.1)
        print("begun")
        time.sleep(1)
        print("ended")
sweeper()`;

test("holding the timers waits for a run that has begun by itself, and has sent no statement yet", async () => {
  const directory = await temporaryFiles({ "app.py": APP });
  await using reaper = new Reaper();
  using lineHook = await LineHook.add(reaper, directory, "senders");
  await startHooked(reaper, directory, "python3 -u app.py", { worker: "clock" });
  const running = { ...alreadyRunning({} as TargetFile), urls: [new URL("http://127.0.0.1")], lineHook };
  const polls = new Polls();
  using gate = new Gate(running, polls, new Map());
  const clock = new JobClock(() => running, gate, polls);
  const job: TimedJob = { kind: "timer", name: "sweeper in app.py", isOfFewProcesses: true };
  clock.recurring.set(job.name, { job, tables: new Set() });
  const printed = () => readFileSync(join(directory, "log"), "utf8");
  await expect.poll(printed, { timeout: 20_000 }).toContain("begun");
  await clock.holdTimers();
  expect(printed()).toMatch(/ended\n$/);
});
