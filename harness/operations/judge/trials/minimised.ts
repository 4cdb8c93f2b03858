/**
 * Handles the trials that reduce each failure to a minimal reproduction. The history stores them separately from the
 * scenarios.
 */
import type { History, RunHistory } from "../../../model/run/history.ts";
import { withFootprints } from "../footprints/footprints.ts";

/**
 * Adds the write counts to the trials. The expected writes are also learned from the run's scenarios, because the
 * trials are too few.
 */
export function withTrialFootprints(run: RunHistory, trials: RunHistory): RunHistory {
  // A group of related messages has its own baselines.
  if (run.run?.isRelated) return withFootprints(trials);
  if (trials.tables === undefined) return trials;
  const tables = new Map([...(run.tables ?? []), ...trials.tables]);
  const { scenarios } = withFootprints({ ...trials, tables, scenarios: [...run.scenarios, ...trials.scenarios] });
  return { ...trials, scenarios: scenarios.slice(run.scenarios.length) };
}

export function withTrials(run: RunHistory): RunHistory {
  const { experiments } = run;
  return experiments === undefined
    ? run
    : { ...run, experiments: { ...experiments, trials: withTrialFootprints(run, experiments.trials) } };
}

/** Merges the minimisation trials and results of several shards. */
export function joinedExperiments(histories: readonly RunHistory[]): Pick<RunHistory, "experiments"> {
  const all = histories.flatMap(({ experiments }) => experiments ?? []);
  const [first] = all;
  if (first === undefined) return {};
  const trials = { ...first.trials, scenarios: histories.flatMap(trialsOf) };
  return { experiments: { trials, results: all.flatMap(({ results }) => results) } };
}

export function trialsOf({ experiments }: RunHistory): readonly History[] {
  return experiments?.trials.scenarios ?? [];
}

/** Finds a scenario or a minimisation trial by its id. */
export function historyNamed(history: RunHistory, id: string): History | undefined {
  return [...history.scenarios, ...trialsOf(history)].find(({ scenario }) => scenario.id === id);
}
