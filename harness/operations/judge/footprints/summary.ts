/**
 * Summarises the watched tables for the report: which were judged, which could not be, and which questions the sample
 * requests raise.
 */

import { counted } from "../../../core/counted.ts";
import type { RunFacts } from "../../../model/run/event.ts";
import { type Question, WATCH_LOST, type WatchedTables } from "../../../model/run/footprint.ts";
import { gapsIn, unseenTableReasons, unwatchedStoreReason, unwatchedStoreText } from "../../../model/run/watch-gaps.ts";
import { choicesFor, isListed, rowWordsOf, type TableReading, type TableRules } from "../../../model/run/writes.ts";
import { sharingOf, unnoticedLosses, unwrittenPatterns } from "./files.ts";
import type { Footprint, Part } from "./roles.ts";
import { weakCountNotes } from "./weak-counts.ts";

const JUDGED = ["effect", "unclear", "query"];

export function summaryOf(
  run: RunFacts,
  footprints: ReadonlyMap<string, Footprint>,
  readings: readonly TableReading[],
  rules: TableRules,
): WatchedTables {
  const all = [...footprints].flatMap(([operation, { parts }]) => parts.map((part) => ({ operation, part })));
  const judged = all.filter(({ part }) => JUDGED.includes(part.role)).map(({ part }) => part);
  const hasStream = readings.some(({ samples }) => samples.length > 0);
  // Whether a question already names the likely effect and keeps the run from passing.
  const isAsked = (name: string): boolean =>
    run.undecided !== undefined &&
    readings.every(({ ofLoad }) => ofLoad === undefined) &&
    !hasOtherSource(run, name) &&
    (footprints.get(name)?.parts.some(isCandidate) ?? false);
  const unseen = Object.keys(run.endpoints).flatMap((name) =>
    hasStream && !footprints.get(name)?.main && !run.books.effects && !isAsked(name)
      ? { name, isBlind: !hasOtherSource(run, name) }
      : [],
  );
  const isSeen = (name: string): boolean =>
    all.some(
      ({ part }) => isListed([name], part) && (JUDGED.includes(part.role) || part.commits === 0) && !part.isBehind,
    );
  const unjudged = rules.count
    .filter((name) => hasStream && !isSeen(name) && all.some(({ part }) => isListed([name], part)))
    .map((name) => {
      const isRestless = all.some(({ part }) => isListed([name], part) && part.isRestless);
      const why = isRestless
        ? "the work after the responses still wrote to it at the end of the run"
        : (all.flatMap(({ part }) => (isListed([name], part) && sharingOf(part)) || [])[0] ??
          "something else writes to it too");
      const what = judged.some((part) => isListed([name], part)) ? "checked only for duplicates" : "not checked";
      return `tables.count: ${name} was ${what}, because ${why}`;
    });
  const unwritten = hasStream
    ? unwrittenPatterns(
        rules,
        all.map(({ part }) => part),
      )
    : [];
  const isUnchanged = (name: string): boolean => footprints.get(name)?.parts.every(isAside) ?? false;
  const elsewhere = unseen.flatMap(({ name, isBlind }) => (isBlind && isUnchanged(name) ? name : []));
  const noEffect = (some: typeof unseen) =>
    some.length === 0
      ? []
      : [
          noEffectOf(
            some.map(({ name }) => name),
            footprints,
          ),
        ];
  const leftOut = [...new Set(readings.flatMap(({ omitted }) => omitted))];
  const gaps = gapsIn(readings);
  const hidden = unseenTableReasons(gaps, rules.ignore).filter(() => !run.books.effects && !run.books.totals);
  const isAllElsewhere = judged.length === 0 && elsewhere.length > 0 && elsewhere.length === unseen.length;
  const store = isAllElsewhere ? unwatchedStoreReason(gaps) : null;
  const inStore = store === null ? null : [`${elsewhere.join(", ")} changed no watched data, and ${store}`];
  // Also checks `isStreamLost`, because a change stream that fails early produces no samples, so `hasStream` is false.
  const isLost = gaps.isStreamLost || (hasStream && readings.some(({ written }) => written === null));
  return {
    // Lists no tables if all are `unclear`, because none of them could fail the run.
    tables: judged.some(({ role }) => role !== "unclear") ? [...new Set(judged.map(({ table }) => table))].sort() : [],
    omitted: [
      ...leftOut.filter((one) => inStore === null || !gaps.stores.map(unwatchedStoreText).includes(one)),
      ...hidden,
      ...unjudged,
      ...unwritten,
      ...unnoticedLosses(judged),
      ...weakCountNotes(footprints.values()),
      ...(inStore ?? [...noEffect(unseen), ...(elsewhere.length === 0 ? [] : [elsewhereOf(elsewhere)])]),
    ],
    gaps,
    blindSpots: [
      ...hidden,
      ...unjudged,
      ...unwritten,
      ...(inStore ?? noEffect(unseen.filter(({ isBlind }) => isBlind))),
      ...(isLost ? [WATCH_LOST] : []),
    ],
    footprints: all.map(({ operation, part }) => ({ operation, name: part.name, role: part.role, seen: seenOf(part) })),
    warnings: [...footprints].flatMap(([operation, footprint]) => {
      // A main write that was only guessed from its name counts as unknown, so the user is still asked.
      const isBlind = (footprint.main?.isGuessed ?? true) && !hasOtherSource(run, operation);
      return footprint.parts.flatMap((part) => questionOf(part, footprint, isBlind, rules) ?? []);
    }),
  };
}

export function hasOtherSource({ books, endpoints }: RunFacts, operation: string): boolean {
  const endpoint = endpoints[operation];
  return endpoint === undefined || books.effects || books.totals || endpoint.isDownstream || Boolean(endpoint.mainCall);
}

/**
 * Whether an unclear write may be the effect: every operation makes it, and it is not one row per attempt like a log.
 */
function isCandidate({ role, kind, isOptional, isPerAttempt, isUneven }: Part): boolean {
  return role === "unclear" && !isOptional && !isUneven && (kind === "sum" || !isPerAttempt);
}

function noEffectOf(endpoints: readonly string[], footprints: ReadonlyMap<string, Footprint>): string {
  const named = endpoints.map((endpoint) =>
    (footprints.get(endpoint)?.parts ?? []).flatMap(({ name, traits, isOptional }) =>
      traits.has("named") && !isOptional ? name : [],
    ),
  );
  const advice = named.every((names) => names.length > 0)
    ? `each operation writes ${[...new Set(named.flat())].join(", ")}, which may be only bookkeeping. If its effect is there, name that table in tables.count`
    : "check that the service writes to the watched database. If it does, send ${operation} in a field that is stored, or name the table in tables.count";
  return `no table shows an effect of ${endpoints.join(", ")}: ${advice}`;
}

function isAside({ role }: Part): boolean {
  return role === "log" || role === "background";
}

function elsewhereOf(endpoints: readonly string[]): string {
  return `${endpoints.join(", ")} succeeded and changed no watched data: either each request repeats the first, so that a field needs \${operation} or each request its own object (\`once\`, with a request or a \`command\` in \`setup\`), or the service keeps that in its own memory or in a store that is not watched`;
}

function seenOf(part: Part): string {
  if (part.role === "background") return "changes that requests do not explain";
  if (part.isOptional) return part.isPerAttempt ? "a change for each retry" : "a change for some operations";
  return `${amountInWords(part)} for each ${part.isPerAttempt ? "attempt" : "operation"}`;
}

export function amountInWords({ table, kind, unit, commits }: Part): string {
  if (unit === null) return counted(commits, "change");
  if (kind === "sum") return unit > 0 ? `+${unit}` : String(unit);
  const [one, several] = rowWordsOf(table);
  const how = { rows: "", deleted: "deleted ", state: "changed " }[kind];
  return counted(unit, `${how}${one}`, `${how}${several}`);
}

/**
 * Builds the question for the user about a write, or returns null. `isBlind` is true if no source shows an effect of
 * the operation.
 */
function questionOf(part: Part, { main, parts }: Footprint, isBlind: boolean, rules: TableRules): Question | null {
  const { name, isPerAttempt, isOptional } = part;
  const role = part.isGuessed ? "unclear" : part.role;
  const sharing = sharingOf(part);
  const ask = (harms: Question["harms"], message: string): Question => ({
    name,
    harms,
    message: `${message}. Does that write matter?`,
    choices: choicesFor([name], rules, harms.includes("lost")),
  });
  if (role === "unclear" && isPerAttempt && (main?.isGuessed || !main?.isPerAttempt)) {
    const question = ask(["twice"], `a retry after a success writes ${name} again`);
    return isBlind && isCandidate(part) ? { ...question, harms: ["twice", "lost"] } : question;
  }
  if (
    role === "background" &&
    part.isRegular &&
    (isPerAttempt || !isOptional) &&
    part.traits.has("untied") &&
    !part.isCounted
  ) {
    return ask(
      ["twice", "lost"],
      sharing === null
        ? `each request changes ${name}, and so does something else, so its changes could not be counted`
        : `each request changes ${name}, but its changes could not be counted, because they name no operation and ${sharing}`,
    );
  }
  if (role === "background" && part.isRestless && !part.isCounted) {
    return ask(
      ["twice", "lost"],
      `operations write ${name} after their response, and those writes had not stopped at the end of the run`,
    );
  }
  const isRare = isOptional && !isPerAttempt;
  if (!part.isCounted && (isRare ? role === "unclear" : part.isUneven && (role === "unclear" || role === "effect")))
    return ask(["lost"], `equal requests do not all write the same to ${name}`);
  const mayHoldEffect = role === "key record" || (role === "log" && part.isTemporary && !isPerAttempt);
  const mayBeEffect =
    role === "unclear" ||
    (mayHoldEffect && part.kind === "rows" && part.traits.has("named") && !parts.some(isCandidate));
  return isBlind && mayBeEffect && !isOptional
    ? ask(["twice", "lost"], `each operation writes ${name}, and nothing shows that this is its effect`)
    : null;
}
