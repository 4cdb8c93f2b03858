import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { reportOf } from "../reports/run-report.ts";
import { keepFailures, openFailures } from "./open-failures.ts";

test("a run replaces the open failure with its cause, and keeps another cause of the same invariant", async () => {
  const [home, folder] = [process.cwd(), await mkdtemp(join(tmpdir(), "idemproof-failures-"))];
  const { recipe } = reportOnRecord("fail");
  process.chdir(folder);
  onTestFinished(async () => {
    process.chdir(home);
    await rm(folder, { recursive: true });
  });
  for (const name of ["history.ndjson", "report.json", "report.html"]) await writeFile(name, "");
  for (const retryAt of [1, 30, 30]) {
    const sketch = new HistorySketch()
      .attempt({}, 0, 20, answer(201, { id: 1 }))
      .attempt({}, retryAt, 50, answer(201, { id: 2 }))
      .books([effect("op"), effect("op")]);
    await keepFailures({ ...reportOf(judge(historyOf(sketch.events()), invariants)), recipe }, folder);
  }
  const [list] = await openFailures();
  expect(list?.failures.map(({ cause }) => cause)).toEqual(["recognise-retries", "atomic-claim"]);
});
