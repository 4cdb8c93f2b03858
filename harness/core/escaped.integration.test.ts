import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { escapedCommand } from "./escaped.ts";
import { shellWord } from "./shell-word.ts";

test.each(["bash", "sh"])("an escaped command has one line and passes the same arguments in %s", (shell) => {
  const body = '{\n\t"note": "line\n\'s \\n 100% \u001b1\u2028 $HOME ##[error]"\n}\n\n';
  const command = escapedCommand(`printf %s ${shellWord(body)}`);
  expect(command).not.toContain("\n");
  expect(execFileSync(shell, ["-c", command], { encoding: "utf8" })).toBe(body);
});
