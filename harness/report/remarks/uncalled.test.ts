import { expect, test } from "vitest";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import { joinedReport } from "../parts/join-reports.ts";
import { remarksOf } from "../reporters/remarks.ts";
import { uncalledText } from "./uncalled.ts";

test("a run does not say that no call reached a dependency which another of its parts called", () => {
  const partThat = (dependencies: string[], uncalled: string[]) => ({
    ...reportOnRecord("pass"),
    watched: { tables: [], queries: [], dependencies, omitted: uncalled.map(uncalledText) },
  });
  const parts = [
    { name: "operations", folder: "", report: partThat([], ["mail", "sms"]) },
    { name: "deliveries", folder: "deliveries", report: partThat(["mail"], ["sms"]) },
  ] as const;
  const joined = joinedReport(parts, "");
  expect(joined.watched?.omitted).toEqual([uncalledText("sms")]);
  expect(joined.watched?.omitted?.[0]).toMatch(/sms: no tested route calls it, or .*start\.beside/);
  expect(remarksOf(joined).flatMap(({ text }) => /no call reached \w+/.exec(text) ?? [])).toEqual([
    "no call reached sms",
  ]);
});
