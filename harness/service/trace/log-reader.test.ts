import { appendFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { followLogs } from "./log-reader.ts";

const TRACEBACK = `Traceback (most recent call last):
  File "/venv/site-packages/starlette/routing.py", line 7, in app
    await handle()
  File "/shop/app.py", line 52, in pay
    db.commit()
    ^^^^^^^^^^^
DiskFull: password hunter2
`;

test("a log has what was written meanwhile, with the service's own stack frames and without secrets", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-log-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const write = (text: string) => appendFile(join(directory, "a.log"), text);
  await write("before\n");
  const sources = ["a", "silent"].map((process) => ({ process, file: `${process}.log` }));
  const logs = await followLogs(directory, sources, (text) => text.replaceAll("hunter2", "[redacted]"));
  await write(TRACEBACK);
  await logs.end();
  await write("after\n");
  await logs.end();
  const lines = [
    "Traceback (most recent call last):",
    '  File "/shop/app.py", line 52, in pay',
    "    db.commit()",
    "DiskFull: password [redacted]",
  ];
  expect(await logs.read()).toEqual([{ process: "a", file: "a.log", lines, omitted: 3 }]);
});
