import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { escapedCommand } from "./escaped.ts";
import { shellWord } from "./shell-word.ts";

test("an escaped command has one line and passes the same arguments", () => {
  const body = '{\n\t"note": "it\'s \\n $HOME ##[error]"\n}';
  const command = escapedCommand(`printf %s ${shellWord(body)}`);
  expect(command).not.toContain("\n");
  expect(execFileSync("bash", ["-c", command], { encoding: "utf8" })).toBe(body);
});
