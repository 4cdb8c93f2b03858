/**
 * Finds the smallest steps that reproduce each cause of a failed run (its recipe), while the environments are still up.
 * Never changes the verdict.
 */

import { messageOf } from "../../core/fail.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { stretchedMs } from "../../model/run/load.ts";
import type { Minimised } from "../../model/run/minimised.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { Found, Recipe } from "../../model/run/recipe.ts";
import { excerpt } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { isTimeout } from "../../operations/judge/evidence/excuses/errors.ts";
import type { DiagnosedViolation } from "../../operations/report/advice/diagnosed-violation.ts";
import { leadsInTraffic, nextToMinimise } from "../../operations/report/failures/causes.ts";
import { recordSpending } from "../../operations/run/remote/created.ts";
import type { Stages } from "../../operations/run/running-order.ts";
import { isShipped } from "../../service/sandbox/copy-extent.ts";
import { firstRecipes } from "./first-recipes.ts";
import { addRecipeLines } from "./recipe-lines.ts";
import { Search } from "./search.ts";
import { failedTrialOf, TrialSearch } from "./trial-search.ts";
import { Trials } from "./trials.ts";

const CAUSES_MAX = 5;
/** The time for minimising one cause. It is scaled up for a slow target, like the request timeout. */
const CAUSE_MS = 15_000;
/** The most extra time for a group, or for a cause whose requests time out, because its trials wait as long. */
const WAITING_MS_MAX = 45_000;
/**
 * The time for one last trial of a cause that has no recipe when its time is over. It includes the wait for a lost job.
 */
const LAST_TRIAL_MS = 30_000;
/** Minimising is skipped if less of the budget is left, because even the basic recipes need this long. */
const CAUSE_MS_MIN = 3_000;

export interface Minimising {
  readonly stages: Stages;
  readonly progress: Progress;
  /** The request timeout, scaled to the measured speed of the target. */
  readonly timeoutMs: number;
  /** The end of `--budget`, on the clock of `performance.now`. */
  readonly until: number | undefined;
  readonly skippedBy?: string;
}

type Result = readonly [DiagnosedViolation, Found];

export function minimisesByDefault(): boolean {
  return !process.env["IDEMPROOF_NO_MINIMISE"];
}

export async function minimise(judgement: Judgement, minimising: Minimising): Promise<Judgement> {
  const [first] = minimising.stages;
  // Minimising creates more objects in the service. Skip it under `--max-objects`, because the scenarios have already
  // used up that limit.
  if (first.target.remote?.objectsMax !== undefined) return judgement;
  const minimised = await (first.groundTruth.list ? repeatedAlone : withRecipes)(judgement, minimising);
  const spending = recordSpending(first);
  return spending ? { ...minimised, history: { ...minimised.history, spending } } : minimised;
}

async function withRecipes(judgement: Judgement, minimising: Minimising): Promise<Judgement> {
  const { stages, progress } = minimising;
  const [{ journal, signal, secrets }] = stages;
  await using trials = new Trials(judgement.history, journal);
  const results: Minimised<Recipe>[] = [];
  let current = judgement;
  for (let count = 1; count <= CAUSES_MAX && !signal.aborted; count += 1) {
    const candidates = nextToMinimise(current);
    const [lead] = candidates;
    if (lead === undefined) break;
    const failure = `scenario ${lead.scenario} violated ${lead.invariant}: ${excerpt(redacted(lead.violation.message, secrets))}`;
    progress.failure?.(`${failure}. Minimising it; ${minimising.skippedBy ?? "--no-minimise"} skips this`);
    progress.step(`minimising failure ${count}`, causeMsOf(lead, minimising));
    const found = await experiment(candidates, judgement, trials, minimising).catch((error: unknown): Result[] => [
      [lead, unfinished(error, stages)],
    ]);
    results.push(...found.map((one) => recorded(one, stages)));
    const experiments = { trials: trials.history(), results: [...results] };
    current = { ...judgement, history: { ...judgement.history, experiments } };
  }
  const recipes = results.flatMap(({ recipe }) => recipe ?? []);
  const hasTime = (minimising.until ?? Infinity) - performance.now() > CAUSE_MS_MIN;
  // Adds no source lines for a target that ships with Idemproof, because its code is not the user's.
  if (recipes.length === 0 || !hasTime || isShipped(stages[0].target)) return current;
  await addRecipeLines(recipes, trials, stages);
  return { ...judgement, history: { ...judgement.history, experiments: { trials: trials.history(), results } } };
}

/**
 * Repeats the requests of each failure without other traffic, to see whether the failure still occurs. It does not
 * search for a minimal reproduction. That would be too slow with `--effects`, where each try must fetch the service's
 * whole list of effects.
 */
async function repeatedAlone(judgement: Judgement, minimising: Minimising): Promise<Judgement> {
  const { stages, progress } = minimising;
  const leads = leadsInTraffic(judgement).slice(0, CAUSES_MAX);
  const ms = causeMsOf(undefined, minimising);
  if (leads.length === 0 || ms < CAUSE_MS_MIN) return judgement;
  progress.step("repeating failures alone", ms);
  const end = performance.now() + ms;
  await using trials = new Trials(judgement.history, stages[0].journal);
  const results: Minimised<Recipe>[] = [];
  for (const lead of leads) {
    const search = searchFor(lead, judgement, { trials, stages, end });
    const found = search instanceof Search && (await search.passesAlone().catch((error) => unfinished(error, stages)));
    if (found) results.push(recorded([lead, found], stages));
  }
  return { ...judgement, history: { ...judgement.history, experiments: { trials: trials.history(), results } } };
}

function unfinished(error: unknown, [{ signal, secrets }]: Stages): Found {
  const why = signal.aborted ? "It was interrupted" : `A trial could not run: ${messageOf(error)}`;
  return { reason: `${redacted(why, secrets)}.` };
}

function recorded([{ invariant, violation }, found]: Result, [{ journal, now }]: Stages): Minimised<Recipe> {
  const result = {
    invariant,
    key: violation.key,
    attempt: violation.attempts[0],
    rule: violation.rule?.name,
    ...found,
  };
  journal.record({ type: "minimised", at: now(), result });
  return result;
}

/** Minimises the first candidate that fails in every trial, or else the one that fails most often. */
async function experiment(
  candidates: readonly DiagnosedViolation[],
  judgement: Judgement,
  trials: Trials,
  minimising: Minimising,
): Promise<readonly Result[]> {
  const { stages, until = Infinity } = minimising;
  const began = performance.now();
  if (until - began < CAUSE_MS_MIN) return candidates.map((one) => [one, { reason: "The time of --budget was over." }]);
  const end = began + causeMsOf(candidates[0], minimising);
  const results: Result[] = [];
  const begun: {
    readonly finding: DiagnosedViolation;
    readonly search: Search | TrialSearch;
    readonly rate: number;
  }[] = [];
  for (const finding of candidates) {
    // Tries no more candidates after half the time, because a rarely failing recipe needs the rest for its controls.
    const isLate = performance.now() > (began + end) / 2 && begun.some(({ rate }) => rate > 0);
    if (isLate || begun.at(-1)?.rate === 1) break;
    const search = searchFor(finding, judgement, { trials, stages, end });
    if (typeof search === "string") results.push([finding, { reason: search }]);
    else begun.push({ finding, search, rate: await search.repeat() });
  }
  const [best, ...others] = begun.toSorted((one, other) => other.rate - one.rate);
  let found = await best?.search.result();
  if (!found?.recipe && best?.search instanceof Search)
    found = (await best.search.lastTrial(Math.min(until, performance.now() + LAST_TRIAL_MS))) ?? found;
  if (best && found) results.push([best.finding, found]);
  // If a recipe was found, a violation without any trial gets no result now, so that it is minimised separately later.
  const failed = others.filter(({ rate, search }) => rate === 0 && (!found?.recipe || search.whyNot().tries));
  return [...results, ...failed.map(({ finding, search }): Result => [finding, search.whyNot()])];
}

/** The time budget for one cause. No trial begins after it is used up. */
function causeMsOf(lead: DiagnosedViolation | undefined, { stages, timeoutMs, until = Infinity }: Minimising): number {
  const moreMs = stages[0].target.isRelated ? WAITING_MS_MAX : waitingMsOf(lead);
  return Math.min(until - performance.now(), stretchedMs(CAUSE_MS, timeoutMs) + moreMs);
}

function waitingMsOf(finding: DiagnosedViolation | undefined): number {
  const timeouts = finding?.attempts.filter(isTimeout) ?? [];
  const micros = Math.max(
    0,
    ...timeouts.map(({ completedAt }) => completedAt - (finding?.attempts[0]?.invokedAt ?? 0)),
  );
  return Math.min(WAITING_MS_MAX, Math.round(micros / 1_000));
}

/** Returns a string with the reason if no search is possible. */
function searchFor(
  finding: DiagnosedViolation,
  { history: { scenarios } }: Judgement,
  { trials, stages, end }: { readonly trials: Trials; readonly stages: Stages; readonly end: number },
): Search | TrialSearch | string {
  const history = scenarios.find(({ scenario }) => scenario.id === finding.scenario);
  const given = stages.find(({ name }) => name === history?.scenario.stage);
  const played = given?.state.plans.get(finding.scenario);
  if (finding.violation.rule && finding.violation.attempts.length === 0) return "No scenario made its rows.";
  if (given?.state.isBroken) return "The service did not recover, so no trial could run.";
  const failed = given && history && failedTrialOf(given, history, finding);
  if (given && failed) return new TrialSearch(trials, given, finding, failed, end);
  const isLate = given?.groundTruth.isLate === true || (given?.running.workers?.delayMs ?? 0) > 0;
  const first =
    history && played && firstRecipes(history, played.steps, finding, { replicas: played.running.urls.length, isLate });
  if (!first || given === undefined) return "Its scenario has steps that cannot be left out one by one.";
  return new Search(trials, { ...given, running: played.running }, finding, first, end);
}
