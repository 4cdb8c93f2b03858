/** Tests a draft reproduction script. It must exit with 1, and with 0 if it sends its requests like the baseline. */
import { isRace, type ScriptDraft } from "../../report/scripts/draft.ts";
import { scriptOf } from "../../report/scripts/script-text.ts";
import { runScript, type ScriptEnd } from "./script-process.ts";

/** A race must show within this share of its rounds, because it is rarer without Idemproof's proxies. */
const ROUNDS_SHARE = 0.25;
const CLEAN_ROUNDS = 2;
const [PASSED, FAILED] = [0, 1];

export interface TrySetting {
  readonly urls: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** Restores the seed data. Absent for operations, whose scripts need none. */
  readonly reset?: ((restarts: boolean) => Promise<void>) | undefined;
}

/** Returns why the script must not be offered, or undefined if it has worked. */
export async function flawOf(
  draft: ScriptDraft,
  { urls, variables, signal, reset }: TrySetting,
): Promise<string | undefined> {
  const { plan } = draft;
  const { text } = scriptOf(draft);
  const send = (...flags: string[]) => runScript(text, [...flags, ...urls.slice(0, plan.urls)], variables, signal);
  // The seed data may be used up, or the processes may remember rows that the restore has removed.
  const run = async (...flags: string[]): Promise<ScriptEnd> => {
    const end = await send(...flags);
    if (!reset || end.code === PASSED || end.code === FAILED || end.code === null) return end;
    await reset(true);
    return send(...flags);
  };
  const rounds = `--rounds=${Math.max(Math.ceil(ROUNDS_SHARE * plan.rounds), Math.min(plan.rounds, CLEAN_ROUNDS))}`;
  await reset?.(false);
  const first = await run(rounds);
  if (first.code !== FAILED) return flawIn(first, "did not show the harm");
  // One hit may be luck.
  const second = isRace(plan) ? await run(rounds) : first;
  if (second.code !== FAILED) return flawIn(second, "hit the race too rarely");
  if (plan.cleanSteps === undefined) return undefined;
  await reset?.(false);
  const clean = await run("--clean", `--rounds=${CLEAN_ROUNDS}`);
  return clean.code === PASSED ? undefined : flawIn(clean, "also failed without the disturbance");
}

function flawIn({ code, result }: ScriptEnd, ofVerdict: string): string {
  if (code === null) return "the script that Idemproof tried did not end in time";
  const flaw =
    code === PASSED || code === FAILED ? ofVerdict : `could not decide: ${result.split(". ")[0]?.replace(/\.$/, "")}`;
  return `the script that Idemproof tried ${flaw}`;
}
