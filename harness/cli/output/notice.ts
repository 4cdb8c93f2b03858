/** A notice about how the command was called. It is printed first, and again above the verdict, where people look. */
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { ownCommand } from "../../api/own-command.ts";
import { packageRoot } from "../../api/package.ts";
import { shellWord } from "../../core/shell-word.ts";

const OWN_FILES = ["target.yaml", "target.yml"];

let notice: string | null = null;

/**
 * Warns if the current folder has a target file that the user did not pass. Call this if the command has no target, and
 * so tests the reference service.
 */
export function noticeOwnTarget(command: "run" | "explore" | "fuzz" | "load" | "bench"): void {
  const reference = realpathSync(join(packageRoot, "targets", "reference", "target.yaml"));
  const file = OWN_FILES.find((name) => existsSync(name) && realpathSync(name) !== reference);
  if (file === undefined) return;
  const flags = process.argv
    .slice(process.argv.indexOf(command, 2) + 1)
    .map(withoutPassword)
    .map(shellWord);
  const right = [ownCommand(command), file, ...flags].join(" ");
  notice = `note: this tests Idemproof's own reference service, not your ${file}. For yours: ${right}`;
  console.error(notice);
}

/** Hides the password in a URL, such as the value of `--database`. */
function withoutPassword(word: string): string {
  return word.replace(/(\/\/[^/:@]*:).*@/, "$1<password>@");
}

/** Puts the notice, and `more`, above the last line of a readable report. */
export function withNotice(report: string, ...more: readonly (string | null | undefined)[]): string {
  const lines = [notice, ...more].flatMap((line) => (line ? `${line}\n` : []));
  const last = report.lastIndexOf("\n", report.length - 2) + 1;
  return report.slice(0, last) + lines.join("") + report.slice(last);
}
