/** Derives the expected values from identical baselines, and finds the measures on which those baselines disagree. */
import { grouped } from "../../../../core/grouped.ts";
import type { RelatedGroup, RelatedTrial } from "../../../../model/run/related.ts";
import { CLOCK_VALUES_MIN, USUAL_TRIALS_MIN } from "../../../../model/run/tolerances.ts";

export interface Standards {
  /**
   * The baselines, keyed by the sent messages joined with spaces. Where identical runs differ, each has the most
   * frequent value.
   */
  readonly clean: ReadonlyMap<string, RelatedTrial>;
  /**
   * The values after the setup and after each message of the declared order. A prefix that was not sent repeats the
   * previous values.
   */
  readonly beginnings: readonly Pick<RelatedTrial, "values">[];
  /** The measures for which one of two identical baselines lacks or repeats a write. */
  readonly varying: ReadonlySet<string>;
  /** The measures that differ between identical baselines for other reasons, such as ids and times. */
  readonly noise: ReadonlySet<string>;
}

type Twins = readonly [RelatedTrial, ...RelatedTrial[]];

export function standardsOf(group: RelatedGroup): Standards {
  const { kind, members, measures, trials } = group;
  const byMembers = grouped(
    trials.filter((trial) => trial.kind === "clean"),
    ({ sent }) => sent.join(" "),
  );
  // Skips sequences in `same` groups, because the jobs of consecutive messages may race. The rules for `same` judge
  // those.
  const all = [...byMembers.values()].filter(([{ sent }]) => kind !== "same" || sent.length < 2);
  // Compares a column only in baselines that have the usual number of rows.
  const withUsualRows = (name: string, twins: Twins): readonly RelatedTrial[] => {
    const measure = measures[name];
    if (measure?.kind !== "value" || !(measure.place in measures)) return twins;
    const rows = usualOf(group, measure.place, twins);
    return twins.filter(({ values }) => values[measure.place] === rows);
  };
  const [varying, noise] = [new Set<string>(), new Set<string>()];
  for (const [name, measure] of Object.entries(measures)) {
    const comparable = all.map((twins) => withUsualRows(name, twins));
    const differing = comparable.filter((twins) => new Set(twins.map(({ values }) => values[name])).size > 1);
    if (differing.length === 0) continue;
    const isWrite =
      measure.kind !== "value" ||
      (!holdsTime(group, name) && differing.some((twins) => differByWrite(group, name, twins)));
    (isWrite ? varying : noise).add(name);
  }
  const standardOf = (twins: Twins): RelatedTrial => {
    if (varying.size === 0) return twins[0];
    const values = Object.keys(measures).flatMap((name) => {
      const value = usualOf(group, name, withUsualRows(name, twins));
      return value === undefined ? [] : [[name, value] as const];
    });
    return { ...twins[0], values: Object.fromEntries(values) };
  };
  const clean = new Map([...byMembers].map(([key, twins]) => [key, standardOf(twins)]));
  const after = (count: number): Standards["beginnings"][number] =>
    clean.get(members.slice(0, count).join(" ")) ?? (count > 0 ? after(count - 1) : { values: {} });
  const beginnings = [after(0), ...members.map((_, index) => after(index + 1))];
  return { clean, beginnings, varying, noise };
}

/**
 * Detects a text that contains a time, such as a signed session. Consecutive trials may share it, but unlike a state,
 * no earlier value returns.
 */
function holdsTime({ trials }: RelatedGroup, name: string): boolean {
  const found = trials.flatMap(({ values }) => values[name] ?? []);
  const turns = found.filter((value, at) => value !== found[at - 1]);
  const areNewTexts = turns.every((value) => typeof value === "string") && new Set(turns).size === turns.length;
  return areNewTexts && turns.length >= CLOCK_VALUES_MIN;
}

/**
 * Whether identical baselines differ by a missing or repeated write: one has the value of another sequence, or twice
 * the amount. Excludes ids, which never repeat across trials.
 */
function differByWrite({ trials }: RelatedGroup, name: string, twins: readonly RelatedTrial[]): boolean {
  const timesOf = (value: unknown): number => trials.filter(({ values }) => values[name] === value).length;
  const found = twins.map(({ values }) => values[name]);
  const others = trials.filter(({ kind, sent }) => kind === "clean" && sent.join() !== twins[0]?.sent.join());
  const isOfOthers = (value: unknown): boolean => others.some(({ values }) => values[name] === value);
  const isHalf = (value: unknown): boolean => typeof value === "number" && value !== 0 && found.includes(2 * value);
  const isUsual = (value: unknown): boolean => value !== undefined && timesOf(value) >= USUAL_TRIALS_MIN;
  const isRepeated = 2 * new Set(trials.map(({ values }) => values[name])).size < trials.length;
  return (isRepeated || found.some(isUsual)) && found.some((value) => isOfOthers(value) || isHalf(value));
}

/** The most frequent value. The setup's value ranks last, so that a frequent loss never becomes the expected result. */
function usualOf({ trials }: RelatedGroup, name: string, twins: readonly RelatedTrial[]): number | string | undefined {
  const found = twins.map(({ values }) => values[name]);
  const sent = twins[0]?.sent ?? [];
  if (sent.length === 0 || new Set(found).size < 2) return found[0];
  const setup = trials.find((one) => one.kind === "clean" && one.sent.length === 0)?.values[name];
  const alike = trials.filter((one) => new Set([...one.sent, ...sent]).size === new Set(one.sent).size);
  const rankOf = (value: unknown): number =>
    value === setup ? 0 : alike.filter(({ values }) => values[name] === value).length;
  return found.sort((one, other) => rankOf(other) - rankOf(one))[0];
}
