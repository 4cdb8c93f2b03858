import { expect, test } from "vitest";
import { runProcess } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { expectWokenThrice } from "../../dev/testing/woken-timers.ts";

const LIBRARIES = {
  cron: "4.4.2",
  croner: "11.2.2",
  "node-cron": "4.6.2",
  "node-cron-3": "npm:node-cron@3.0.3",
  "node-schedule": "2.1.2",
};

const NODE = `import { CronJob } from "cron";
import { Cron } from "croner";
import nodeCron from "node-cron";
import schedule from "node-schedule";
import olderCron from "./older/index.cjs";
const [YEARLY, POLL] = ["0 3 1 1 *", "* * * * * *"];
CronJob.from({ cronTime: YEARLY, start: true, onTick: function bill() { console.log("a"); } });
new Cron(YEARLY, function remind() { console.log("b"); });
nodeCron.schedule(YEARLY, () => console.log("c"));
schedule.scheduleJob(YEARLY, function expire() { console.log("d"); });
olderCron.schedule(YEARLY, function purge() { console.log("e"); });
nodeCron.schedule(YEARLY, "./file.mjs");
olderCron.schedule(YEARLY, process.cwd() + "/older/file.cjs");
const runCoordinator = { keys: new Set(), shouldRun(key) { return !this.keys.has(key) && !!this.keys.add(key); } };
nodeCron.schedule(YEARLY, () => console.log(runCoordinator.keys.size > 0 ? "h" : "x"), { name: "one", distributed: true, runCoordinator });
CronJob.from({ cronTime: POLL, start: true, onTick() {} });
new Cron(POLL, () => {});
nodeCron.schedule(POLL, () => {});
schedule.scheduleJob(new Date(Date.now() + 1e7), () => {});`;

const PYTHON = `import asyncio, schedule
from apscheduler.schedulers.asyncio import AsyncIOScheduler
from apscheduler.schedulers.background import BackgroundScheduler
threads = BackgroundScheduler()
def bill(letter): print(letter)
threads.add_job(bill, "interval", hours=1, args=["a"])
@threads.scheduled_job("cron", month=1, day=1)
def remind(): print("b")
threads.add_job(int, "interval", seconds=1)
threads.add_job(int, "date", run_date="2999-01-01")
threads.add_job(int, "interval", hours=1).remove()
threads.add_job(int, "interval", hours=1, next_run_time=None)
threads.start()
threads.add_job(int, "interval", hours=1).pause()
def renew(): print("e")
threads.add_job(renew, "interval", hours=1, next_run_time=None).resume()
def purge(): print("c")
schedule.every().day.do(purge)
schedule.every().second.do(int)
async def main():
    loop, tasks = asyncio.get_running_loop(), AsyncIOScheduler()
    async def expire(): print("d" if asyncio.get_running_loop() is loop else "x")
    tasks.add_job(expire, "interval", hours=1)
    tasks.start()
    await asyncio.Event().wait()
asyncio.run(main())`;

async function installed(files: Record<string, string>, install: string): Promise<string> {
  const directory = await temporaryFiles(files);
  expect(await runProcess("/bin/sh", ["-c", install], { directory })).toMatchObject({ code: 0 });
  return directory;
}

test("the slow jobs of each cron library run whenever they are woken", async () => {
  const files = {
    "package.json": JSON.stringify({ dependencies: LIBRARIES }),
    "app.mjs": NODE,
    "file.mjs": `export const task = () => console.log("f");`,
    "older/file.cjs": `exports.task = () => console.log("g");`,
    "older/index.cjs": `module.exports = require("node-cron");`,
  };
  // Install the older version under its real name, because the hook recognises a library by its path.
  const install = `npm install --ignore-scripts --no-audit --no-fund && mkdir older/node_modules && mv node_modules/node-cron-3 older/node_modules/node-cron`;
  const names = await expectWokenThrice(await installed(files, install), "node app.mjs", "abcdefgh");
  const inApp = ["bill", "expire", "node-cron", "purge", "remind"].map((one) => `${one} in app.mjs`);
  const others = ["app.mjs (2)", "file.mjs", "older/file.cjs"].map((one) => `node-cron in ${one}`);
  expect(names).toEqual([...inApp, ...others].sort());
});

test("the slow jobs of APScheduler and of schedule run whenever they are woken", { tags: "python" }, async () => {
  const install = "python3 -m venv .venv && .venv/bin/pip install -q apscheduler==3.11.4 schedule==1.2.2";
  const directory = await installed({ "app.py": PYTHON }, install);
  const names = await expectWokenThrice(directory, ".venv/bin/python -u app.py", "abcde");
  expect(names).toEqual(["bill", "expire", "purge", "remind", "renew"].map((one) => `${one} in app.py`));
});
