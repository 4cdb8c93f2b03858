import { expect, test } from "vitest";
import type { ReportedViolation } from "../../report.ts";
import { adviceLines, shortAdviceLines } from "./advice-lines.ts";

test.each([adviceLines, shortAdviceLines])("only a repair of the key layer points to the plugin", (linesOf) => {
  const textOf = (id: string): string =>
    linesOf({ advice: { id, title: "repair it", text: "Do so.", facts: [] } } as unknown as ReportedViolation).join();
  expect(textOf("commit-key-with-effect")).toContain("targets/reference/idempotency");
  expect(textOf("skip-finished-jobs")).not.toContain("targets/reference");
});
