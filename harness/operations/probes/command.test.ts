import { expect, test } from "vitest";
import { readCommand, rowsIn } from "./command.ts";

const PLACE = { directory: "/", names: { postgres: "postgres://here" } };

function read(command: string, timeoutMs = 60_000) {
  return readCommand(command, PLACE, new AbortController().signal, timeoutMs);
}

test("a command prints its rows as a JSON list, as lines of JSON, or as CSV", async () => {
  const expected = {
    columns: ["operation", "note"],
    rows: [
      { operation: "a", note: 'x,"y"' },
      { operation: "b", note: "" },
    ],
  };
  expect(rowsIn('[{"operation":"a","note":"x,\\"y\\""},{"operation":"b","note":""}]')).toEqual(expected);
  expect(rowsIn('{"operation":"a","note":"x,\\"y\\""}\n{"operation":"b","note":""}\n')).toEqual(expected);
  expect(rowsIn('operation,note\r\na,"x,""y"""\r\nb,\r\n')).toEqual(expected);
  expect(rowsIn("operation,note\n")).toEqual({ columns: ["operation", "note"], rows: [] });
});

test("two equal rows stay two if a bare field begins with a quote", () => {
  const row = { operation: "a", note: '"x' };
  expect(rowsIn('operation,note\na,"x\na,"x\n').rows).toEqual([row, row]);
});

test("the command gets the names of the environment's databases", async () => {
  expect((await read("printf 'operation\\n${postgres}\\n'")).rows).toEqual([{ operation: "postgres://here" }]);
});

test("a command that fails or takes too long says so, without its text", async () => {
  await expect(read("echo no such table >&2; exit 1 # secret")).rejects.toThrow(/^the command failed: no such table$/);
  await expect(read("sleep 5 # secret", 50)).rejects.toThrow(/^the command did not finish within 50 ms$/);
});
