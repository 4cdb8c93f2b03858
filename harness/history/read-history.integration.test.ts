import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { loadScenarios } from "../api/scenarios.ts";
import { randomOf } from "../core/random.ts";
import type { Defect } from "../dev/testing/simulated-defects.ts";
import { simulate } from "../dev/testing/simulated-run.ts";
import type { Judgement } from "../model/judging/judgement.ts";
import type { Event } from "../model/run/event.ts";
import { invariants } from "../operations/judge/invariants/list.ts";
import { judge } from "../operations/judge/judge.ts";
import { historyOf } from "./history-builder.ts";
import { Journal } from "./journal.ts";
import { readHistory } from "./read-history.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-read-history-"));
afterAll(() => rmSync(directory, { recursive: true }));
const scenarios = await loadScenarios(["duplicates-at-once", "retry-after-answer", "expired-lease"]);

function eventsOf(...defects: readonly Defect[]): readonly Event[] {
  const size = { seed: 7, rounds: 3, samples: 1, concurrency: 6 };
  return simulate({ scenarios, size, replicas: 2, behaviour: new Set(defects) });
}

/** The file that a journal writes. */
async function written(events: readonly Event[]): Promise<Buffer> {
  const path = join(directory, "written.ndjson");
  {
    await using journal = new Journal(path);
    for (const event of events) journal.record(event);
  }
  return readFileSync(path);
}

async function judgeFile(content: Buffer | string): Promise<Judgement> {
  const path = join(directory, "read.ndjson");
  writeFileSync(path, content);
  return judge(await readHistory(path), invariants);
}

/** A judgement without its histories. */
function resultsIn({ result, reasons, scenarios: each, invariants: verdicts }: Judgement): unknown {
  return {
    result,
    reasons,
    scenarios: each.map((one) => [one.history.scenario, one.result, one.reasons]),
    invariants: verdicts.map((one) => [one.invariant.id, one.result, one.checked, one.reasons, one.violations]),
  };
}

const correct = eventsOf();
const broken = eventsOf("process-local-store", "original-headers-lost");

test("a history that was written and read back gets the same verdicts as in memory", async () => {
  expect(judge(historyOf(correct), invariants).result).toBe("pass");
  expect(judge(historyOf(broken), invariants).result).toBe("fail");
  for (const events of [correct, broken]) {
    const again = await judgeFile(await written(events));
    expect(resultsIn(again)).toEqual(resultsIn(judge(historyOf(events), invariants)));
  }
});

describe("a history that was cut", () => {
  const random = randomOf(20261201);

  test("is never a pass, wherever it was cut, and the reasons say that it was cut", async () => {
    const whole = await written(correct);
    // Cut at least two bytes, because the history is still complete without its final newline.
    const places = [1, whole.length - 2, ...Array.from({ length: 60 }, () => 1 + random.below(whole.length - 2))];
    for (const place of places) {
      const judgement = await judgeFile(whole.subarray(0, place)).catch((error: unknown) => error);
      if (judgement instanceof Error) {
        // The history was cut within its first line.
        expect(judgement.message).toContain("found no event that starts a run, expected a history.ndjson");
        continue;
      }
      expect((judgement as Judgement).result, `cut at ${place}`).toBe("inconclusive");
      expect((judgement as Judgement).reasons).toContain("the history ends before the run does");
    }
  });

  test("is no pass for a broken server either", async () => {
    const whole = await written(broken);
    for (let count = 0; count < 60; count += 1) {
      const place = whole.indexOf("\n") + 1 + random.below(whole.length - whole.indexOf("\n") - 3);
      const { result } = await judgeFile(whole.subarray(0, place));
      expect(["inconclusive", "fail"], `cut at ${place}`).toContain(result);
    }
  });

  test("names the line that was cut", async () => {
    const whole = await written(correct);
    const judgement = await judgeFile(whole.subarray(0, whole.length - 20));
    const lines = whole.toString().trimEnd().split("\n").length;
    expect(judgement.history.damage).toHaveLength(1);
    expect(judgement.history.damage[0]).toMatch(new RegExp(`^line ${lines}: `));
  });
});

describe("with a damaged line", () => {
  // Without the invocation that explains it, a response may look like a violation.
  test("a history is never a pass, whichever line it is, and the reasons name the line", async () => {
    const lines = (await written(correct)).toString().trimEnd().split("\n");
    const random = randomOf(5);
    for (let count = 0; count < 40; count += 1) {
      const number = 1 + random.below(lines.length - 1);
      const line = lines[number] ?? "";
      const content = lines.with(number, line.slice(0, 1 + random.below(line.length - 1))).join("\n");
      const judgement = await judgeFile(content);
      expect(["inconclusive", "fail"], `line ${number + 1}`).toContain(judgement.result);
      expect(judgement.reasons.join("\n")).toContain(`parts of the history could not be read: line ${number + 1}: `);
    }
  });

  test.each([
    ["null", "valid JSON, but not an event"],
    ["[]", "valid JSON, but not an event"],
    ['{"type":"invoked"}', "valid JSON, but not an event"],
    ['{"type":"invoked","at":"soon"}', "valid JSON, but not an event"],
    ['{"type":"invoked","at":1}', "Cannot read properties"],
    ["\u0000\u0000\u0000", "Unexpected token"],
  ])("%s is damage that the verdict names", async (line, reason) => {
    const { result, history } = await judgeFile(`${(await written(correct)).toString()}${line}\n`);
    expect(result).toBe("inconclusive");
    expect(history.damage).toEqual([expect.stringContaining(reason)]);
  });
});

test("of many damaged lines, the first are named and the others are counted", async () => {
  const { damage } = (await judgeFile(`${await written(correct)}${"nonsense\n".repeat(25)}`)).history;
  expect(damage).toHaveLength(21);
  expect(damage.at(-1)).toBe("damaged lines that are not listed: 5");
});

test("an event of an unknown type changes no verdict, and a note says so", async () => {
  const whole = (await written(correct)).toString();
  const cutAt = whole.indexOf("\n", whole.length / 2) + 1;
  const strange = '{"type":"tasted","at":1,"of":"copper"}\n';
  const judgement = await judgeFile(whole.slice(0, cutAt) + strange + whole.slice(cutAt));
  expect(resultsIn(judgement)).toEqual(resultsIn(judge(historyOf(correct), invariants)));
  expect(judgement.history.notes).toEqual(['ignored events of the unknown type "tasted": 1']);
});

test("empty lines are not damage", async () => {
  const whole = (await written(correct)).toString();
  expect(await judgeFile(`\n${whole.replaceAll("\n", "\r\n\n")}`)).toMatchObject({ result: "pass", reasons: [] });
});

test("an empty file is inconclusive, and the reasons say what is missing", async () => {
  for (const content of ["", "\n"]) {
    const judgement = await judgeFile(content);
    expect(judgement.result).toBe("inconclusive");
    expect(judgement.reasons).toEqual([
      "the history does not say which run it belongs to",
      "nothing was checked: the history contains no request",
      "the history ends before the run does",
    ]);
  }
});

test.each(["this is not a history\n", "{}\n[]\n", "\u0000"])(
  "a file without any event is refused: %j",
  async (content) => {
    await expect(judgeFile(content)).rejects.toMatchObject({ code: "usage" });
  },
);

test("a missing file and a directory are refused", async () => {
  await expect(readHistory(join(directory, "missing.ndjson"))).rejects.toMatchObject({ code: "usage" });
  await expect(readHistory(directory)).rejects.toMatchObject({ code: "usage" });
});

test("a history of a later format is refused", async () => {
  const whole = (await written(correct)).toString();
  await expect(judgeFile(whole.replace('"format":2', '"format":3'))).rejects.toMatchObject({
    code: "usage",
    message: expect.stringContaining("found a history of format 3, expected at most format 2"),
  });
});

test("a byte order mark before the first line is ignored", async () => {
  const whole = (await written(correct)).toString();
  expect(await judgeFile(`\ufeff${whole}`)).toMatchObject({ result: "pass", reasons: [] });
});
