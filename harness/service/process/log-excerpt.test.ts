import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { mainErrorIn } from "./log-errors.ts";
import { failedLines } from "./log-excerpt.ts";

const many = (line: string): string => `${line}\n`.repeat(30);

const NEST = `\x1b[31m[Nest] 7 - ERROR\x1b[39m [ExceptionHandler] column "tax" does not exist\n${many("  severity: \x1b[32m'ERROR'\x1b[39m,")}}`;
const JAVA = [
  "org.acme.BeanCreationException: no bean orders",
  many("\tat org.acme.ErrorHandler.run(Unknown Source)"),
  "Caused by: org.acme.PoolException: no pool",
  many("\tat org.acme.Pool.open(Unknown Source)"),
  "Caused by: java.net.UnknownHostException: ledger",
  many("\tat java.net.Socket.connect(Unknown Source)"),
].join("\n");
const PYTHON = [
  "Traceback (most recent call last):",
  "    raise KeyError(key) from None",
  "KeyError: 'REGION'",
  "During handling of the above exception, another exception occurred:",
  many('  File "app.py", line 1, in <module>'),
  "RuntimeError: the application did not load",
].join("\n");

async function shown(text: string, logFromByte = 0): Promise<string> {
  return failedLines({ log: join(await temporaryFiles({ "a.log": text }), "a.log"), logFromByte });
}

test.each([
  ["a dumped object", NEST, '[Nest] 7 - ERROR [ExceptionHandler] column "tax" does not exist'],
  ["a chain of causes", JAVA, "Caused by: java.net.UnknownHostException: ledger"],
  ["a second traceback", PYTHON, "KeyError: 'REGION'"],
])("the error before %s is shown, without colour codes", async (_, log, error) => {
  const lines = await shown(log);
  expect(lines).toContain(`    ${error}\n    […]\n`);
  expect(lines).not.toContain("\x1b");
  expect(mainErrorIn(lines)).toBe(error);
});

test("an error of an earlier process, or one that the last lines repeat, is not added", async () => {
  expect(await shown(`Error: old\n${many("new")}`, "Error: old\n".length)).not.toContain("old");
  expect(await shown(many("Error: try 1 failed"))).not.toContain("…");
});
