import { join } from "node:path";
import { expect, test } from "vitest";
import { StartedService } from "../../../api/run/started-service.ts";
import { Failure } from "../../../core/fail.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import type { RestorableTarget } from "./restorable-target.ts";

/** Each path counts once, long after its response. Both services share `pause` with a loop that must not run. */
const NODE_WAYS = {
  timer: "setTimeout(count, 60_000).unref()",
  helper: "pause(60_000).then(count)",
  wrapped: "later(count, 60_000)",
  promise: "sleep(60_000).then(count)",
  scheduler: "scheduler.wait(60_000).then(count)",
  interval: "{ const timer = setInterval(() => count(clearInterval(timer)), 60_000); }",
  chain: "pause(30_000).then(() => pause(60_000)).then(count)",
};
const NODE = `import { createServer } from "node:http";
import { scheduler, setTimeout as sleep } from "node:timers/promises";
let counted = 0;
const count = () => (counted += 1);
const pause = (ms) => new Promise((resolve) => setTimeout(() => resolve(), ms));
void (async () => { for (;;) counted += await pause(600_000).then(() => 100); })();
const later = (work, ms) => setTimeout(() => work(), ms);
later(() => (counted += 100), 600_000);
const beat = () => setTimeout(beat, 20_000);
const ways = {
  ${Object.entries(NODE_WAYS)
    .map(([path, code]) => `"/${path}": () => ${code}`)
    .join(",\n")},
  "/usual": () => setTimeout(() => (counted += 100), 60_000),
  "/deadline": () => setTimeout(() => process.exit(1), 60_000),
  "/loop": beat,
  "/left": () => setTimeout(count, 86_400_000),
};
createServer(({ url }, response) => {
  ways[url]?.();
  response.end(String(counted));
}).listen(process.env.PORT, "127.0.0.1");`;

const PYTHON_WAYS = {
  timer: "threading.Timer(60, count).start()",
  helper: "apart(lambda: count(pause(60)))",
  wrapped: "after(60, count)",
  event: "apart(lambda: count(threading.Event().wait(60)))",
  task: "asyncio.run_coroutine_threadsafe(later(), loop)",
  callback: "loop.call_soon_threadsafe(lambda: loop.call_later(60, count))",
  moment: "loop.call_soon_threadsafe(lambda: loop.call_at(loop.time() + 60, count))",
};
const PYTHON = `import asyncio, os, queue, threading, time
from http.server import BaseHTTPRequestHandler, HTTPServer
counted = []
def count(_=None): counted.append(1)
def pause(seconds): time.sleep(seconds)
def apart(work): threading.Thread(target=work, daemon=True).start()
async def later(): count(await asyncio.sleep(60))
def sweep():
    while True: pause(600); counted.append(100)
def beat():
    while True: time.sleep(20)
def after(seconds, work): threading.Timer(seconds, lambda: work()).start()
def stop(): os._exit(1)
if os.fork(): os.wait(); os._exit(0)
apart(sweep)
after(600, sweep)
loop = asyncio.new_event_loop()
apart(loop.run_forever)
ways = {
    ${Object.entries(PYTHON_WAYS)
      .map(([path, code]) => `"/${path}": lambda: ${code}`)
      .join(",\n")},
    "/usual": lambda: threading.Timer(60, lambda: counted.append(100)).start(),
    "/deadline": lambda: loop.call_soon_threadsafe(lambda: loop.call_later(60, stop).cancel()),
    "/loop": lambda: apart(beat),
    "/left": lambda: apart(lambda: queue.Queue().get(timeout=600)),
}
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        ways.get(self.path, lambda: None)()
        self.send_response(200); self.end_headers(); self.wfile.write(str(sum(counted)).encode())
HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()`;

async function withService(command: string, work: (target: RestorableTarget) => Promise<void>): Promise<void> {
  const directory = await temporaryFiles({ "server.mjs": NODE, "server.py": PYTHON });
  const start = { command, env: { PORT: "${port}", DB: "${postgres}" }, ready: "GET /", replicas: 1 };
  const file = { name: "retries", start, journeys: { smoke: { command } } };
  await using started = await StartedService.open(
    parseTarget(file, directory, (complaints) => new Failure("usage", JSON.stringify(complaints))),
    { directory: join(directory, "out"), signal: new AbortController().signal, progress: { step() {}, scenario() {} } },
  );
  await started.observe(async (_, target) => {
    await work(target);
    return { exchanges: [], end: await target.state.checkpoint(), hasUpgrades: false };
  });
}

function expectOwnTimersRun(command: string, ways: readonly string[], leftIn: RegExp): Promise<void> {
  return withService(command, async ({ scheduled, gate, waits, service: { running } }) => {
    const get = async (path: string) => Number(await (await fetch(new URL(path, running.urls[0]))).text());
    const send = async (path: string, isLearning = false): Promise<number> => {
      await scheduled.begin(isLearning);
      const before = await gate.asking(() => get(path));
      await waits.settle(250);
      return before;
    };
    await send("usual", true);
    const counts: Record<string, number> = {};
    for (const path of [...ways, "usual", "deadline", "loop"]) {
      const before = await send(path);
      expect((await scheduled.finish()).left, path).toBeUndefined();
      counts[path] = (await get("/")) - before;
    }
    expect(counts).toEqual({ ...Object.fromEntries(ways.map((path) => [path, 1])), usual: 0, deadline: 0, loop: 0 });
    const before = await send("timer");
    expect(await send("left"), "a play without an end leaves no timer to the next one").toBe(before + 1);
    expect((await scheduled.finish()).left?.line).toMatch(leftIn);
    expect(await scheduled.pending()).toBeDefined();
  });
}

test("a play runs the timers that it has caused in Node.js, and no others", () =>
  expectOwnTimersRun("exec node server.mjs", Object.keys(NODE_WAYS), /^server\.mjs:\d+$/));

test("a play runs the timers that it has caused in a fork of Python, and no others", { tags: "python" }, () =>
  expectOwnTimersRun("exec python3 server.py", Object.keys(PYTHON_WAYS), /^server\.py:\d+$/),
);

test("a process without a hook makes the timers unknown", { tags: "linux" }, () =>
  withService("sleep 999 & node server.mjs", async ({ scheduled }) =>
    expect(await scheduled.pending()).toBeUndefined(),
  ),
);
