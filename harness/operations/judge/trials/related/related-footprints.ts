/**
 * Computes the write counts and table roles for each group of related messages, and lists what its trials cannot show.
 */

import { firstOfEach } from "../../../../core/grouped.ts";
import type { Footprints, Question, WatchedTables } from "../../../../model/run/footprint.ts";
import { echoesSetup, isScheduledPair, type RelatedGroup } from "../../../../model/run/related.ts";
import { gapsIn } from "../../../../model/run/watch-gaps.ts";
import { isKeyless } from "../../../../model/target/related.ts";
import { keyQuestion } from "../../evidence/calls/key-question.ts";
import { notesOn, openIn } from "./keyless-open.ts";
import { evidenceOf, type GroupEvidence } from "./related-evidence.ts";
import type { Measure } from "./related-measure.ts";
import { isInterruptedCall } from "./related-rule.ts";
import { comparedIn, isJudged, sentIn, talliesOf } from "./related-tallies.ts";

/** The maximum number of names in one sentence. */
const NAMED_MAX = 8;

export function relatedFootprints(groups: readonly RelatedGroup[]): Footprints {
  const tallies = new Map(groups.flatMap(evidenceOf).flatMap((evidence) => [...talliesOf(evidence)]));
  return { tallies, executions: null, isNamed: false, obstacles: groups.flatMap(groupObstacles) };
}

export function relatedTables(groups: readonly RelatedGroup[]): WatchedTables {
  const all = groups.flatMap(evidenceOf);
  const footprints = all.flatMap((evidence) =>
    evidence.measures.flatMap((measure) => {
      const { role, seen } = evidence.roleOf(measure);
      if ((role === "log" && measure.kind === "value") || measure.source === "response") return [];
      return { operation: evidence.group.name, name: evidence.siteOf(measure).name, role, seen };
    }),
  );
  const tables = [...new Set(groups.flatMap((group) => group.tables))];
  const undecided = all.flatMap(undecidedOf);
  const omitted = [...new Set([...all.flatMap(omittedOf), ...undecided])];
  // If tables were watched but showed no effect, the obstacles explain why.
  const isEmpty = footprints.length === 0 && tables.length > 0;
  const blindSpots = [...undecided, ...(isEmpty ? groups.flatMap(groupObstacles) : [])];
  const distinct = firstOfEach(footprints, ({ operation, name }) => `${operation} ${name}`);
  const warnings = groups.flatMap(keyQuestions);
  return { tables, footprints: distinct, omitted, gaps: gapsIn(groups), warnings, blindSpots };
}

function keyQuestions({ name, resentCalls = [] }: RelatedGroup): readonly Question[] {
  return resentCalls.map((call) => keyQuestion(name, call));
}

/** Lists the reasons that prevent a group's trials from passing. */
export function groupObstacles(group: RelatedGroup): readonly string[] {
  const stories = evidenceOf(group);
  const [main] = stories;
  const { kind, obstacles, isQuiet, tables } = main.group;
  const refused = [...new Set(stories.flatMap(neverAccepted))];
  // Combines all flows, because a service may ignore the events of one.
  const effects = stories.flatMap(comparedIn).filter(({ source }) => source !== "response");
  const isState = (one: Measure): boolean => !(one.rows ?? one).grows && !one.has("envelope");
  const read = readAdvice(main.group);
  const unseen =
    effects.length === 0
      ? tables.length === 0
        ? `no table was watched, and nothing else showed what the members do: let Idemproof start the database, name it in \`tables.on\`, or ${read}`
        : kind === "scheduled"
          ? "no run changed anything but its log: check that `setup` makes an item that is due at once, and that no guard allows only one run a day"
          : `the members changed only logs and inboxes: check that they name the object of \`setup\`, or ${read}`
      : kind === "inOrder" && !effects.some(isState)
        ? `each event only adds rows, and they do not show which one counts: ${read}`
        : [];
  const ofLateWork = isQuiet ? [] : "the work after the responses did not stop";
  const ofTrials = refused.length > 0 ? refused : [sharedObject(main) ?? unseen, openIn(main)].flat();
  return [...obstacles, ...[ofLateWork].flat(), ...ofTrials].map((one) => `${pathOf(main.group)}: ${one}`);
}

/**
 * Warns that all trials shared one object. Returns null if they may have had their own, for example in an unwatched
 * store.
 */
function sharedObject(evidence: GroupEvidence): string | null {
  const { hasEqualSetups, tables, trials } = evidence.group;
  const [setup, once] = [evidence.clean([]), evidence.clean(evidence.members)];
  if (!hasEqualSetups || tables.length === 0 || !setup || !once || Object.keys(setup.values).length > 0) return null;
  const idle = trials.find(({ kind }) => kind === "idle") ?? setup;
  if (evidence.measures.some((one) => one.kind !== "value" && !one.isEqual(once, idle))) return null;
  return "its `setup` added no row, so the trials had no objects of their own. A constant key makes each setup a replay: put ${operation} into its key, or into the field that must be unique";
}

function pathOf({ name, kind, members }: RelatedGroup): string {
  if (isScheduledPair({ kind, members })) return members.map((one) => `operations.${one}`).join(" and ");
  return `${isKeyless(kind) && members.join() === name ? "operations" : "related"}.${name}`;
}

function neverAccepted(evidence: GroupEvidence): readonly string[] {
  const { kind, members, trials } = evidence;
  const plain = trials.filter((trial) => trial.kind !== "unknown-type");
  return members.flatMap((member) => {
    const own = kind !== "inOrder" ? plain.filter(({ sent }) => sent.includes(member)) : [evidence.clean(members)];
    const last = own.at(-1)?.refused[member];
    const isRefused = last !== undefined && own.every((trial) => trial !== undefined && member in trial.refused);
    return isRefused
      ? `${member} was never accepted, and got ${last}: check its request, its \`sign\`, and the \`setup\` of its group`
      : [];
  });
}

function undecidedOf(evidence: GroupEvidence): string | [] {
  if (!evidence.group.hasBackgroundWork || isKeyless(evidence.kind)) return [];
  const tallies = talliesOf(evidence);
  const trial = evidence.trials.find(({ reference }) => tallies.get(reference)?.some(({ most }) => most === Infinity));
  if (trial === undefined) return [];
  return `related.${evidence.group.name}: after ${sentIn(trial)}, an effect is missing, and is not decided: a job may still retry it. Shorten its retry delay for the test, and give that as work.comesBackMs`;
}

function readAdvice({ name, sameFacts }: RelatedGroup): string {
  return sameFacts ? "describe the events under `related`, with `read`" : `add \`related.${name}.read: GET <path>\``;
}

function omittedOf(evidence: GroupEvidence): readonly string[] {
  const { kind, omitted, trials, ignoredFields } = evidence.group;
  const fewNames = (all: readonly Measure[]): string =>
    all
      .slice(0, NAMED_MAX)
      .map((one) => evidence.siteOf(one).name)
      .join(", ");
  const histories = comparedIn(evidence).filter((one) => one.source === "table" && one.kind === "count" && one.grows);
  const unfinished = trials.find((trial) => !isKeyless(kind) && isJudged(evidence, trial) && trial.isUnfinished);
  const repeated = comparedIn(evidence).filter(
    (one) =>
      one.kind === "count" &&
      trials.some((trial) => {
        const due = evidence.clean(trial.sent);
        return due && !isKeyless(kind) && one.isLarger(trial, due) && isInterruptedCall(one, trial, due);
      }),
  );
  return [
    ...omitted,
    ...notesOn(evidence),
    ...(echoesSetup(evidence) && evidence.measures.every((one) => one.isNeverDue)
      ? [
          `${evidence.members[0]} changed nothing after its setup. An event that the service ignores would pass too: check that a new id in it has an effect`,
        ]
      : []),
    ...repeated.map(
      (one) =>
        `after a fault, a handler repeated ${evidence.siteOf(one).name}. The target file declares no key for it, and without one such a call is either repeated or lost. If a repeat is worse, give the dependency \`atMostOnce: true\``,
    ),
    ...(kind === "inOrder" && ignoredFields === null && histories.length > 0
      ? [
          `${fewNames(histories)}: each event adds a row, and the order of these rows was not compared. If the newest row is the state, ${readAdvice(evidence.group)}`,
        ]
      : []),
    ...Object.entries(unfinished?.refused ?? {}).map(
      ([member, last]) =>
        `after ${unfinished && sentIn(unfinished)}, every delivery of ${member} got ${last}. A real sender would retry for days`,
    ),
  ];
}
