/** For members that are commands: checks that the command works, and forces two runs to overlap. */
import { Failure } from "../../../core/fail.ts";
import { describe, type Outcome } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Member } from "../../../service/sending/member.ts";
import { until } from "../../../service/until.ts";
import type { Stage } from "../../run/stage.ts";

/**
 * How long to hold one run's first outgoing call for the other run. The wait is limited, because the other run may be
 * blocked by a lock.
 */
const MEETING_MS = 2_000;

/** Throws unless the first or the second run succeeds. */
export async function checkCommand(
  { running, secrets }: Stage,
  { name, command = "" }: Member,
  run: () => Promise<readonly Outcome[]>,
): Promise<void> {
  let [outcome] = await run();
  if (outcome?.kind === "responded" && outcome.exitCode !== 0) [outcome] = await run();
  if (outcome === undefined || (outcome.kind === "responded" && outcome.exitCode === 0)) return;
  const how =
    outcome.kind === "indeterminate" && outcome.reason === "timeout"
      ? "did not end in time, expected a command that handles what is due and then exits. A loop belongs under start.beside, and a slow command needs a higher --timeout"
      : `failed without any fault (${describe(outcome)}), expected exit 0`;
  const output = await running.commands?.endInWords();
  throw new Failure("not-ready", `operations.${name}.command (${redacted(command, secrets)}) ${how}; ${output}`);
}

/**
 * Forces an overlap without interleavings: the first call of either run is held until the other run also calls, or
 * ends.
 */
export async function meetingAtCall({ running }: Stage, runBoth: () => Promise<unknown>): Promise<void> {
  const calls = running.dependencies?.faults;
  if (calls === undefined) return void (await runBoth());
  let count = 0;
  calls.gate = async ({ noun }) => {
    if (noun === null) return;
    count += 1;
    await until(() => count >= 2 || running.commands?.processes.length !== 2, MEETING_MS, 5);
  };
  await runBoth().finally(() => {
    calls.gate = undefined;
  });
}
