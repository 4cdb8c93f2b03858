/** What a member needs if it is a command: a first run that works, and an overlap that does not depend on luck. */
import { Failure } from "../../../core/fail.ts";
import { until } from "../../../environment/until.ts";
import { describe, type Outcome } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Stage } from "../../stage.ts";
import type { Member } from "../group.ts";

/** The first call waits at most this long for the other run, which may wait for a lock. */
const MEETING_MS = 2_000;

/** Throws unless the first run succeeds, or the one after it. */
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

/** For two runs that get no interleavings. The first call of either waits until the other run calls too, or ends. */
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
