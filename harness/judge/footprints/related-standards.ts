/** Equal clean trials must leave the same. Finds the standard that they set, and the measures on which they differ. */
import { grouped } from "../../core/grouped.ts";
import type { RelatedGroup, RelatedTrial } from "../../model/run/related.ts";
import { USUAL_TRIALS_MIN, VERSION_STEP_MAX } from "../../model/run/tolerances.ts";

export interface Standards {
  /** By the members that were sent, joined by spaces. Where equal trials differ, it has the usual value. */
  readonly clean: ReadonlyMap<string, RelatedTrial>;
  /** A write is missing or repeated in one of two equal trials. */
  readonly varying: ReadonlySet<string>;
  /** Values such as ids and times, which differ without that. */
  readonly noise: ReadonlySet<string>;
}

type Twins = readonly [RelatedTrial, ...RelatedTrial[]];

export function standardsOf(group: RelatedGroup): Standards {
  const { kind, measures, trials } = group;
  const byMembers = grouped(
    trials.filter((trial) => trial.kind === "clean"),
    ({ sent }) => sent.join(" "),
  );
  // With jobs, members that follow each other may race. The rules for one fact judge that.
  const all = [...byMembers.values()].filter(([{ sent }]) => kind === "inOrder" || sent.length < 2);
  const differing = (name: string) => all.filter((twins) => new Set(twins.map(({ values }) => values[name])).size > 1);
  const [varying, noise] = [new Set<string>(), new Set<string>()];
  for (const [name, measure] of Object.entries(measures)) {
    if (differing(name).length === 0) continue;
    const isWrite =
      measure.kind !== "value" ||
      (differing(measure.place).length === 0 && differing(name).every((twins) => differByWrite(group, name, twins)));
    (isWrite ? varying : noise).add(name);
  }
  const standardOf = (twins: Twins): RelatedTrial => {
    const values = { ...twins[0].values };
    for (const name of varying) {
      const value = usualOf(group, name, twins);
      if (value === undefined) delete values[name];
      else values[name] = value;
    }
    return { ...twins[0], values };
  };
  return { clean: new Map([...byMembers].map(([key, twins]) => [key, standardOf(twins)])), varying, noise };
}

/** One trial has the value from before a message, or twice the amount of another. An id is never the same in several trials. */
function differByWrite({ trials }: RelatedGroup, name: string, twins: Twins): boolean {
  const timesOf = (value: unknown): number => trials.filter(({ values }) => values[name] === value).length;
  const found = twins.map(({ values }) => values[name]);
  const shorter = trials.filter(({ kind, sent }) => kind === "clean" && sent.length < twins[0].sent.length);
  const isEarlier = (value: unknown): boolean => shorter.some(({ values }) => values[name] === value);
  const isHalf = (value: unknown): boolean =>
    typeof value === "number" && Math.abs(value) > VERSION_STEP_MAX && found.includes(2 * value);
  const isUsual = (value: unknown): boolean => value !== undefined && timesOf(value) >= USUAL_TRIALS_MIN;
  return found.some(isUsual) && found.some((value) => isEarlier(value) || isHalf(value));
}

/** The most frequent value. That of the setup comes last, so that a frequent loss never becomes the standard. */
function usualOf({ trials }: RelatedGroup, name: string, twins: Twins): number | string | undefined {
  const [{ sent }] = twins;
  const setup = trials.find((one) => one.kind === "clean" && one.sent.length === 0)?.values[name];
  const alike = trials.filter((one) => new Set([...one.sent, ...sent]).size === new Set(one.sent).size);
  const rankOf = (value: unknown): number =>
    value === setup ? 0 : alike.filter(({ values }) => values[name] === value).length;
  const found = twins.map(({ values }) => values[name]);
  return sent.length === 0 ? setup : found.sort((one, other) => rankOf(other) - rankOf(one))[0];
}
