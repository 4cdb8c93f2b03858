/** Gives each trial of related messages its tallies. One execution is what the clean trials leave behind. */
import type { Footprints, WatchedTables } from "../../model/run/footprint.ts";
import type { RelatedGroup, RelatedTrial } from "../../model/run/related.ts";
import type { Tally } from "../../model/run/tally.ts";
import { lineFor } from "../../model/run/writes.ts";
import { flowDifference } from "./flow-rules.ts";
import { GroupEvidence, type Known } from "./related-evidence.ts";
import { type Difference, inOrderDifference, sameFactDifference } from "./related-rules.ts";

/** Further names are left out of a sentence. */
const NAMED_MAX = 8;

export function relatedFootprints(groups: readonly RelatedGroup[]): Footprints {
  const all = groups.map((group) => new GroupEvidence(group));
  const tallies = all.flatMap((evidence) => {
    const effects = effectsOf(evidence);
    const trials = evidence.group.trials.filter((trial) => isJudged(evidence.group, trial));
    return trials.map((trial) => [trial.reference, effects.map((one) => tallyOf(evidence, one, trial))] as const);
  });
  return { tallies: new Map(tallies), executions: null, isNamed: false, obstacles: all.flatMap(obstaclesOf) };
}

export function relatedTables(groups: readonly RelatedGroup[]): WatchedTables {
  const all = groups.map((group) => new GroupEvidence(group));
  const footprints = all.flatMap((evidence) =>
    evidence.measures.flatMap((measure) => {
      const excuse = evidence.excuseOf(measure);
      if (excuse !== null && measure.kind === "value") return [];
      const [role, seen] = excuse === null ? ["effect", "it is equal in clean trials"] : ["log", excuse];
      return { operation: evidence.group.name, name: measure.name, role, seen };
    }),
  );
  const tables = [...new Set(groups.flatMap((group) => group.tables))];
  return { tables, footprints, omitted: [...new Set(all.flatMap(omittedOf))], warnings: [], blindSpots: [] };
}

function effectsOf(evidence: GroupEvidence): readonly Known[] {
  return evidence.measures.filter((measure) => evidence.excuseOf(measure) === null);
}

/** In a group of one fact, the declared order is a trial like any other. */
function isJudged({ kind, sameFacts }: RelatedGroup, trial: RelatedTrial): boolean {
  if (trial.kind === "clean") return (kind === "same" || sameFacts !== undefined) && trial.sent.length > 1;
  return trial.kind !== "unknown-type";
}

function tallyOf(evidence: GroupEvidence, measure: Known, trial: RelatedTrial): Tally {
  const { kind, sameFacts } = evidence.group;
  const difference = (sameFacts ? flowDifference : kind === "same" ? sameFactDifference : inOrderDifference)(
    evidence,
    measure,
    trial,
  );
  const source = measure.source === "read" ? "query" : measure.source;
  const place = { source, site: measure.name, isMain: false } as const;
  if (difference === null) return { ...place, least: 1, most: 1, isProof: true };
  const executions = difference.way === "more" ? 2 : 0;
  const permit = permitOf(evidence.group, measure);
  const amounts = amountsOf(evidence, measure, trial, difference);
  return {
    ...place,
    least: executions,
    most: executions,
    isProof: difference.isProof,
    amounts,
    ...(permit && { permit }),
  };
}

function amountsOf(evidence: GroupEvidence, measure: Known, trial: RelatedTrial, { due }: Difference) {
  const { source, kind, name, place } = measure;
  const textOf = (one: RelatedTrial): string => {
    const value = evidence.valueOf(measure, one);
    if (typeof value === "number") return `${value}${measure.has("hours") ? " hours from now" : ""}`;
    return value === undefined ? "empty" : value.startsWith("#") ? `a text with the hash ${value}` : `"${value}"`;
  };
  const things = source === "call" ? "calls to" : source === "read" ? "items in" : "rows in";
  const what = kind === "count" ? `the number of ${things} ${place}` : kind === "step" ? `the change of ${name}` : name;
  return {
    what,
    found: textOf(trial),
    expected: textOf(due),
    sent: trial.words,
    after: due.sent.length === 1 ? `${due.words} alone` : due.words,
  };
}

function permitOf({ name, rules, ignoredFields }: RelatedGroup, measure: Known): string | undefined {
  if (measure.source === "table") return lineFor("ignore", rules, measure.name);
  if (measure.source !== "read") return undefined;
  const field = `${/ at (.*)/.exec(measure.place)?.[1] ?? ""}${measure.column ?? ""}`;
  return field.startsWith("/")
    ? `related.${name}.read.ignore: [${[...(ignoredFields ?? []), field].join(", ")}]`
    : undefined;
}

/** Why the trials of a group cannot show a pass. */
function obstaclesOf(evidence: GroupEvidence): readonly string[] {
  const { name, kind, members, trials, obstacles, isQuiet, tables } = evidence.group;
  const plain = trials.filter((trial) => trial.kind !== "unknown-type");
  const refused = members.flatMap((member) => {
    const own = kind === "same" ? plain.filter(({ sent }) => sent.includes(member)) : [evidence.clean(members)];
    const last = own.at(-1)?.refused[member];
    const isRefused = last !== undefined && own.every((trial) => trial !== undefined && member in trial.refused);
    return isRefused
      ? `${member} was never accepted, and got ${last}: check its request, its \`sign\`, and the \`setup\` of its group`
      : [];
  });
  const effects = effectsOf(evidence);
  const isState = (one: Known): boolean => !evidence.grows(evidence.rowsOf(one) ?? one) && !one.has("envelope");
  const read = readAdvice(evidence.group);
  const unseen =
    effects.length === 0
      ? tables.length === 0
        ? `no table was watched, and nothing else showed what the members do: let Idemproof start the database, name it in \`tables.on\`, or ${read}`
        : `the members changed only logs and inboxes: check that they name the object of \`setup\`, or ${read}`
      : kind === "inOrder" && !effects.some(isState)
        ? `each event only adds rows, and they do not show which one counts: ${read}`
        : [];
  const ofLateWork = isQuiet ? [] : "the work after the responses did not stop";
  return [...obstacles, ...refused, ...[ofLateWork].flat(), ...(refused.length > 0 ? [] : [unseen].flat())].map(
    (one) => `related.${name}: ${one}`,
  );
}

function readAdvice({ name, sameFacts }: RelatedGroup): string {
  return sameFacts ? "describe the events under `related`, with `read`" : `add \`related.${name}.read: GET <path>\``;
}

function omittedOf(evidence: GroupEvidence): readonly string[] {
  const { name, kind, omitted, trials, ignoredFields } = evidence.group;
  const listed = (names: readonly string[]): string => names.slice(0, NAMED_MAX).join(", ");
  const histories = effectsOf(evidence).filter(
    (one) => one.source === "table" && one.kind === "count" && evidence.grows(one),
  );
  const unfinished = trials.find((trial) => isJudged(evidence.group, trial) && trial.isUnfinished);
  return [
    ...omitted,
    ...(evidence.unstable.length > 0
      ? [`${listed(evidence.unstable)}: two clean trials of ${name} differ there, so it was not compared`]
      : []),
    ...(kind === "inOrder" && ignoredFields === null && histories.length > 0
      ? [
          `${listed(histories.map((one) => one.name))}: each event adds a row, so only the rows were counted. If the newest row is the state, ${readAdvice(evidence.group)}`,
        ]
      : []),
    ...Object.entries(unfinished?.refused ?? {}).map(
      ([member, last]) =>
        `after ${unfinished?.words}, every delivery of ${member} got ${last}. A real sender would retry for days`,
    ),
  ];
}
