import { expect, test } from "vitest";
import { NOTHING_SEEN, summaryText, unsetVariables } from "./summary.ts";

test("the next command names each variable that the file needs and the shell lacks", () => {
  const text = '# ${env:IN_COMMENT}\na: ["${env:SET}", "${env:PASSWORD}", "$${env:TEXT}"]';
  const variables = unsetVariables(text, { SET: "value" });
  const summary = { ...NOTHING_SEEN, file: "target.yaml", operations: ["POST /a"], variables };
  expect(summaryText(summary, {}, true)).toMatch(/^next: PASSWORD=… [^…]* target.yaml --quick$/m);
});
