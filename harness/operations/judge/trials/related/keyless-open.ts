/** Reports what the trials of an action without a key could not decide. */
import { type RelatedTrial, winnersOf } from "../../../../model/run/related.ts";
import { isKeyless } from "../../../../model/target/related.ts";
import { isCutAtCall } from "./keyless-differences.ts";
import type { GroupEvidence } from "./related-evidence.ts";
import type { Measure } from "./related-measure.ts";
import { comparedIn, isJudged, sentIn, talliesOf } from "./related-tallies.ts";

/** Sentences that explain why the trials cannot pass. */
export function openIn(evidence: GroupEvidence): readonly string[] {
  return isKeyless(evidence.kind) ? [unlimited(evidence), unresolved(evidence)].flat() : [];
}

/** Notes about results that are not failures. */
export function notesOn(evidence: GroupEvidence): readonly string[] {
  return isKeyless(evidence.kind) ? [...givenUpIn(evidence), ...repeatedIn(evidence)] : [];
}

/**
 * Notes about calls that were repeated after a fault. Each names the trial with the most calls, since a run may repeat
 * its whole batch.
 */
function repeatedIn(evidence: GroupEvidence): readonly string[] {
  const once = evidence.clean(evidence.members);
  if (once === undefined) return [];
  return comparedIn(evidence).flatMap((call) => {
    const [worst] = evidence.trials
      .filter((one) => call.isLarger(one, once) && isCutAtCall(evidence, call, one, once))
      .sort((one, other) => call.sizeIn(other) - call.sizeIn(one));
    if (worst === undefined) return [];
    return `after ${sentIn(worst)}, ${evidence.siteOf(call).name} came ${call.sizeIn(worst)} times instead of ${call.sizeIn(once)}. Such a call cannot commit with a write, so it is either repeated or lost. If a repeat is worse, give the dependency \`atMostOnce: true\``;
  });
}

function givenUpIn(evidence: GroupEvidence): readonly string[] {
  const trial = evidence.trials.find((one) => isGivenUpAtCall(evidence, one));
  if (!trial) return [];
  return [
    `after ${sentIn(trial)}, the work was never finished. That is no failure: ${trial.fault?.besideCall} cannot commit with a write, so a service must either repeat it or give it up`,
  ];
}

/**
 * Asks for `winners` if all requests are accepted. A service without any check is also wrong in the baselines, so only
 * the user knows the limit.
 */
function unlimited({ group, trials }: GroupEvidence): string | [] {
  const { name, kind, members, winners } = group;
  if (kind !== "race" || winners !== undefined) return [];
  if (trials.some((trial) => trial.kind === "clean" && winnersOf(trial).length < trial.sent.length)) return [];
  return `all ${members.length} requests are accepted, also one after another. If only one may win, add \`related.${name}.winners: 1\`. If all may, add \`related.${name}.winners: ${members.length}\``;
}

/** Reports an action that is unfinished after a fault, and that a later try may complete. */
function unresolved(evidence: GroupEvidence): string | [] {
  if (evidence.kind === "race") return [];
  const tallies = talliesOf(evidence);
  const trial = evidence.trials.find(
    (one) =>
      isJudged(evidence, one) &&
      !(one.fault && evidence.hasWaited) &&
      !isGivenUpAtCall(evidence, one) &&
      (one.isUnfinished || tallies.get(one.reference)?.some(({ most }) => most === Infinity)) &&
      lackingIn(evidence, one).length > 0,
  );
  if (trial === undefined) return [];
  const [last] = Object.values(trial.refused);
  return `after ${sentIn(trial)}, ${last === undefined ? "an effect is missing" : `every retry got ${last}`}. A later try may succeed: shorten the service's lease or retry delay for the test, and give that as \`work.comesBackMs\``;
}

/** The measures in which the trial has less than the baseline, or another state. */
function lackingIn(evidence: GroupEvidence, trial: RelatedTrial): readonly Measure[] {
  const once = evidence.clean(evidence.members);
  return once ? comparedIn(evidence).filter((one) => !one.isEqual(once, trial) && !one.isLarger(trial, once)) : [];
}

/** Whether a fault next to a call without a key excuses everything that the trial lacks. */
function isGivenUpAtCall(evidence: GroupEvidence, trial: RelatedTrial): boolean {
  const [once, lacking] = [evidence.clean(evidence.members), lackingIn(evidence, trial)];
  if (once === undefined || trial.fault?.besideCall === undefined || lacking.length === 0) return false;
  return lacking.every((one) => isCutAtCall(evidence, one, trial, once));
}
