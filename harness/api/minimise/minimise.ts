/** After a failed run, while its environments are still up: finds the recipe of each cause. The verdict stays as it is. */
import { messageOf } from "../../core/fail.ts";
import type { Judgement } from "../../judge/judge.ts";
import { stretchedMs } from "../../model/run/load.ts";
import type { Minimised } from "../../model/run/minimised.ts";
import type { Found } from "../../model/run/recipe.ts";
import { excerpt } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Finding } from "../../report/advice/finding.ts";
import { nextToMinimise } from "../../report/causes.ts";
import type { Progress } from "../../runner/progress.ts";
import type { Stages } from "../../runner/running-order.ts";
import { firstRecipes } from "./first-recipes.ts";
import { Search } from "./search.ts";
import { Trials } from "./trials.ts";

const CAUSES_MAX = 5;
/** For each cause. A slow target gets more, as it does for every request. */
const CAUSE_MS = 15_000;
/** With less of the budget left, not even the plain recipes could be judged. */
const CAUSE_MS_MIN = 3_000;

export interface Minimising {
  readonly stages: Stages;
  readonly progress: Progress;
  /** The timeout that fits the measured speed of the target. */
  readonly timeoutMs: number;
  /** The end of `--budget`, on the clock of `performance.now`. */
  readonly until: number | undefined;
}

export async function minimise(judgement: Judgement, minimising: Minimising): Promise<Judgement> {
  const { stages, progress } = minimising;
  const [{ journal, now, signal, secrets }] = stages;
  await using trials = new Trials(judgement.history, journal);
  const results: Minimised[] = [];
  let current = judgement;
  while (results.length < CAUSES_MAX && !signal.aborted) {
    const lead = nextToMinimise(current);
    if (lead === undefined) break;
    const { invariant, violation } = lead;
    const failure = `${lead.scenario} broke ${invariant}: ${excerpt(redacted(violation.message, secrets))}`;
    progress.failure?.(`${failure}. Minimising it; --no-minimise skips this`);
    progress.step(`minimising cause ${results.length + 1}`);
    const found = await experiment(lead, judgement, trials, minimising).catch((error: unknown) => ({
      reason: signal.aborted ? "It was interrupted." : `A trial could not run: ${redacted(messageOf(error), secrets)}.`,
    }));
    const result = { invariant, key: violation.key, attempt: violation.attempts[0], ...found };
    journal.record({ type: "minimised", at: now(), result });
    results.push(result);
    const experiments = { trials: trials.history(), results: [...results] };
    current = { ...judgement, history: { ...judgement.history, experiments } };
  }
  return current;
}

async function experiment(
  lead: Finding,
  { history: { scenarios } }: Judgement,
  trials: Trials,
  { stages, timeoutMs, until = Infinity }: Minimising,
): Promise<Found> {
  const history = scenarios.find(({ scenario }) => scenario.id === lead.scenario);
  const given = stages.find(({ name }) => name === history?.scenario.stage);
  const played = given?.state.plans.get(lead.scenario);
  if (until - performance.now() < CAUSE_MS_MIN) return { reason: "The time of --budget was over." };
  if (given?.state.isBroken) return { reason: "The service did not recover, so no trial could run." };
  const isLate = given?.groundTruth.isLate === true || (given?.running.workers?.delayMs ?? 0) > 0;
  const first =
    history && played && firstRecipes(history, played.steps, lead, { replicas: played.running.urls.length, isLate });
  if (!first || given === undefined) return { reason: "Its scenario has steps that cannot be left out one by one." };
  const end = Math.min(until, performance.now() + stretchedMs(CAUSE_MS, timeoutMs));
  return new Search(trials, { ...given, running: played.running }, lead, first, end).result();
}
