/** The sandbox of the program that `client` tests. A program that ignores the mock's URL must not reach its real API. */
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import type { Reaper } from "../../service/process/reaper.ts";
import type { StartCommand } from "../../service/process/reaper-messages.ts";
import { provedSandbox } from "../../service/sandbox/availability.ts";
import { withoutLinks } from "../../service/sandbox/paths.ts";
import { isAbsent, policyOf, subjectOf } from "../../service/sandbox/policy.ts";
import { filesInPlace } from "../../service/sandbox/user-files.ts";
import type { Names } from "../../service/start/target-command.ts";
import type { Program } from "./program.ts";

export interface ProgramSandbox {
  confine(command: StartCommand, names: Names): StartCommand;
  /** Says what the sandbox has blocked so far. Null if it has blocked nothing. */
  blocked(): string | null;
}

const LIST = new Intl.ListFormat("en");
/** Limit for the blocks shown, so that they do not hide the advice. */
const SHOWN_MAX = 5;

/** The program runs in its own folder. Throws a `usage` failure if this machine has no sandbox. */
export async function programSandbox(
  reaper: Reaper,
  program: Program,
  allow: readonly string[],
): Promise<ProgramSandbox> {
  const directory = withoutLinks(program.directory);
  const proof = await provedSandbox(reaper, directory);
  if (typeof proof === "string")
    throw new Failure(
      "usage",
      `nothing was started: this machine has no sandbox (${proof}), so the program could reach its real API. If you have checked that it uses ${program.urlVariable}, add --no-sandbox`,
    );
  const subjects = new Set<string>();
  reaper.onBlock = (block) => {
    if (isAbsent(block) || subjects.size >= SHOWN_MAX || subjects.has(subjectOf(block))) return;
    subjects.add(subjectOf(block));
    warn(`the sandbox blocked ${subjectOf(block)}`);
  };
  const userFiles = filesInPlace([directory]);
  return {
    confine: (command, names) => proof.confine(command, { ...policyOf(names, allow, directory), userFiles }),
    blocked: () =>
      subjects.size === 0
        ? null
        : `The sandbox blocked ${LIST.format(subjects)}. Let the program take its URL from ${program.urlVariable}, and keep its files in IDEMPROOF_STATE. If a test may change the data there, add --allow <address>`,
  };
}
