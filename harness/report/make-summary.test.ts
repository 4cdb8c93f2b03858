import { expect, test } from "vitest";
import { reportOnRecord } from "../dev/testing/reports-on-record.ts";
import type { ControlResult } from "../model/run/proof.ts";
import { summaryOf } from "./make-summary.ts";
import { terminalReport } from "./reporters/terminal/terminal.ts";

const passed = reportOnRecord("pass");
const OPTIONS = { color: false, callerHeaders: {} };

function marksWith(...results: readonly (readonly [ControlResult, ControlResult])[]): string {
  const proof = results.map(([second, missing], index) => ({ operation: "pay", name: `t${index}`, second, missing }));
  const text = terminalReport({ ...passed, proof, summary: summaryOf(passed, { found: [], proof }) }, OPTIONS);
  return [...text.matchAll(/^ {2}(.) (?:duplicate|lost) effects +(none found|not proved)/gm)]
    .map(([, mark]) => mark)
    .join("");
}

test("a harm gets a tick only if a planted defect of its kind would fail the run", () => {
  expect(marksWith(["fails", "asks"], ["excused", "fails"])).toBe("✓✓");
  expect(marksWith(["fails", "asks"], ["fails", "excused"])).toBe("✓–");
  expect(marksWith(["untried", "fails"])).toBe("–✓");
  expect(marksWith()).toBe("––");
});

test("a run that --bail has cut short gives no tick", () => {
  const scenarios = passed.scenarios.map((one, index) => (index === 0 ? { ...one, skipKind: "bail" as const } : one));
  const { twice, lost, stuck } = summaryOf({ ...passed, scenarios }, { found: [] });
  expect([twice, lost, stuck].map(({ state }) => state)).toEqual(["unchecked", "unchecked", "unchecked"]);
});

test("a run that passes only by its known failures says that its ticks have no proof", () => {
  const text = terminalReport({ ...passed, verdict: "fail", known: { result: "pass", new: [], fixed: [] } }, OPTIONS);
  expect(text).toMatch(/lost effects +none found; not proved where a failure is known/);
});
