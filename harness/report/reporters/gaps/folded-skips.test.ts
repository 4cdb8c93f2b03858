import { expect, test } from "vitest";
import { reportOnRecord } from "../../../dev/testing/reports-on-record.ts";
import { skipKindIn } from "../../../model/run/upgrade/sentences.ts";
import type { Report } from "../../report.ts";
import { junitReport } from "../junit.ts";
import { foldedSkips } from "./folded-skips.ts";

const report = reportOnRecord("pass");
const [played] = report.scenarios;

function skipped(id: string, reason: string): Report["scenarios"][number] {
  if (played === undefined) throw new Error("the report has scenarios");
  return { ...played, id, verdict: "skip", reasons: [reason], skipKind: skipKindIn(reason) };
}

test("skipped scenarios are one line, with the entries that would enable most of them", () => {
  const scenarios = [
    skipped("a", "the target file names no way to make a handler slow (operations.<name>.slow)"),
    skipped("b", "the target file names no way to make a handler slow (operations.<name>.slow)"),
    skipped("c", "the target does not use the database that Idemproof starts (${postgres})"),
    skipped("d", "only a target that the harness starts can be killed (start)"),
  ];
  expect(foldedSkips({ ...report, scenarios })).toEqual([
    "4 scenarios skipped; these entries of the target file would enable most of them: operations.<name>.slow (2), ${postgres} (1), start (1). report.md has every reason",
  ]);
});

test("JUnit has an error for a run that was interrupted after its last scenario", () => {
  const interrupted: Report = { ...report, verdict: "inconclusive", reasons: ["the run was interrupted"] };
  expect(junitReport(interrupted)).toMatch(/<error message="the run was interrupted"/);
  expect(junitReport(report)).not.toContain("<error");
});
