/**
 * Judges a journey load after its last user. Waits for background work, compares the sums with their expected values,
 * and lists what could not be checked.
 */

import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import { isListed, isPattern } from "../../model/run/writes.ts";
import { acknowledgedEffectExists } from "../../operations/judge/invariants/acknowledged-effect-exists.ts";
import { atMostOneEffect } from "../../operations/judge/invariants/at-most-one-effect.ts";
import { type Findings, NO_FINDINGS, NO_REQUESTS, together } from "../judging/findings.ts";
import type { LoadViolation } from "../report/load-report.ts";
import type { Books } from "./books.ts";
import { isRead, type JourneyStep, routesOf } from "./journey.ts";
import type { Sighting } from "./key-evidence.ts";
import { keyFindings } from "./key-findings.ts";
import { lostInBursts, playBurst } from "./lost-in-bursts.ts";
import { onsetOf, type RateReading } from "./onset.ts";
import type { ReadyJourneys } from "./ready-journeys.ts";
import { QUIET_MS } from "./step-baselines.ts";
import { causeOf } from "./sum-cause.ts";
import { findingText, mayStillHide, type SumFinding, sumFindings } from "./sum-findings.ts";
import { growth, type Site, type Sums } from "./sums.ts";

/** The default wait for late work after faults. A job that a fault hit may wait for its lease to expire. */
const AFTER_FAULT_MS = 65_000;
/** After each request rate, a load test waits at most this long for the stored totals to stop changing. */
const BETWEEN_STEPS_MS = 10_000;
const SHOWN_MAX = 4;

export interface Counts {
  readonly books: Books;
  readonly sightings?: readonly Sighting[];
  readonly before: Sums;
  readonly hasFaults: boolean;
}

export interface Ended extends Counts {
  readonly leftMs: () => number;
  /** The totals that were wrong after each rate. Absent if the load test ran at one fixed rate. */
  readonly readings?: readonly RateReading[] | undefined;
  /** The sums that were too high before the overload step of a search. Undefined if they were not read then. */
  readonly earlier?: readonly SumFinding[] | undefined;
}

export interface Verdict {
  readonly findings: Findings;
  readonly notes: readonly string[];
  readonly details?: readonly string[];
}

/**
 * Call this while no user is active. It skips the sums of background jobs, whose queue may be long. Returns undefined
 * if the other sums kept changing.
 */
export async function surplusSoFar(ready: ReadyJourneys, counts: Counts): Promise<readonly SumFinding[] | undefined> {
  const { late, quietMs } = ready.plays;
  const sites = judgedSites(ready).filter(({ name }) => !late.has(name));
  const { isQuiet, found } = await settledSums(ready, counts, sites, quietMs, BETWEEN_STEPS_MS);
  return isQuiet ? found.filter(({ harm, excuse }) => harm === "twice" && !excuse) : undefined;
}

/**
 * Returns the names of the stored totals that are wrong so far. `known` lists those that were wrong before. If another
 * total looks wrong, this waits for the totals to stop changing, and returns undefined if they do not stop.
 */
export async function wrongSoFar(
  ready: ReadyJourneys,
  counts: Counts,
  known: readonly string[] = [],
): Promise<Omit<RateReading, "rate"> | undefined> {
  const { late, quietMs } = ready.plays;
  const sites = judgedSites(ready).filter(({ name }) => !late.has(name));
  let end = await settledSums(ready, counts, sites, 0, 0);
  if (end.found.some(({ site }) => !known.includes(site.name)))
    end = await settledSums(ready, counts, sites, quietMs, BETWEEN_STEPS_MS);
  return end.isQuiet ? { wrong: end.found.map(({ site }) => site.name) } : undefined;
}

async function settledSums(
  ready: ReadyJourneys,
  counts: Counts,
  sites: readonly Site[],
  quietMs: number,
  withinMs: number,
) {
  const { reader, plays, journeys, stage } = ready;
  const end = await reader.settled(quietMs, withinMs, (name) => sites.some((site) => site.name === name));
  const counted = { ...counts, file: stage.target.file, journeys, roles: ready.roles, sites, late: plays.late };
  const grown = growth(counts.before, end.sums);
  return {
    ...end,
    found: sumFindings(counted, grown),
    foundWith: (raced: readonly string[]) => sumFindings({ ...counted, raced }, grown),
    hides: (one: SumFinding) => mayStillHide(one, counted, grown),
  };
}

/**
 * Some wrong totals may come from lost updates, or from another cause such as a timer. Runs short bursts of concurrent
 * users, and returns the totals that lose updates in those bursts.
 */
function racedSums(ready: ReadyJourneys, found: readonly SumFinding[], leftMs: () => number) {
  const { reader, plays, journeys, transport } = ready;
  const names = found.flatMap((one) => (one.isOverwritten && one.excuse?.level === "gap" ? one.site.name : []));
  const rows = judgedSites(ready).flatMap(({ kind, name }) => (kind === "rows" && !plays.late.has(name) ? name : []));
  const burst = () => playBurst(journeys, transport);
  return lostInBursts(names, rows, { burst, read: () => reader.read(), leftMs, quietMs: plays.quietMs });
}

export async function verdictOf(ready: ReadyJourneys, ended: Ended): Promise<Verdict> {
  const { plays, journeys, stage } = ready;
  const { books, hasFaults, leftMs, earlier } = ended;
  const { file } = stage.target;
  const sites = judgedSites(ready);
  const look = (quietMs: number) => settledSums(ready, ended, sites, quietMs, leftMs());
  let end = await look(plays.quietMs);
  const isCut = (file.work?.comesBackMs ?? 0) > leftMs();
  const patienceEnd =
    performance.now() + Math.min(file.work?.comesBackMs ?? (hasFaults ? AFTER_FAULT_MS : 0), leftMs());
  const mayCome = (): boolean => end.found.some(({ harm, site }) => harm !== "twice" && plays.late.has(site.name));
  while (mayCome() && performance.now() < patienceEnd) end = await look(plays.quietMs);
  const isEarly = mayCome() && isCut;
  if (end.found.length > 0) end = await look(QUIET_MS.long);
  if (end.isQuiet) end = { ...end, found: end.foundWith(await racedSums(ready, end.found, leftMs)) };
  // Runs a control. A correct service may treat later users differently, for example by putting them on a waiting list.
  const changed = new Set<string>();
  for (const journey of end.isQuiet && end.found.some(({ excuse }) => !excuse) ? journeys : [])
    for (const site of await plays.control(journey)) changed.add(site);
  const found = end.found.map((one): SumFinding => {
    const text =
      !end.isQuiet || isEarly
        ? one.harm !== "twice" && "The load had to end before the deadline of that work"
        : changed.has(one.site.name) &&
          "A user now adds another amount there than before the load: seed data may have run out";
    return text ? { ...one, excuse: { level: "gap", text } } : one;
  });
  const excused = (level: string) =>
    found.flatMap((one) => (one.excuse?.level === level ? `${findingText(one)}. ${one.excuse.text}` : []));
  const violations = violationsOf(
    found.filter(({ excuse }) => !excuse),
    ready,
    ended,
  );
  const hidden = (earlier ?? []).filter(
    (one) => end.hides(one) && !found.some(({ site }) => site.name === one.site.name),
  );
  const stopped = books.stopped;
  const limits = limitsOf(ready, sites);
  const findings: Findings = {
    ...NO_FINDINGS,
    operations: journeys.reduce((sum, one) => sum + books.finished(one), stopped),
    duplicated: violations.find(({ harm }) => harm === "twice")?.count ?? 0,
    ...(violations.length > 0 && { isEstimate: true }),
    violations,
    gaps: [
      ...excused("gap"),
      ...hidden.map(
        (one) =>
          `before the overload, ${findingText(one)}. Users who stopped halfway hide that in the last sums: run the load with a --rate that the service holds`,
      ),
      ...limits.gaps,
      ...(end.isQuiet ? [] : ["the service had not ended its work when the time was over"]),
    ],
    watched: limits.watched,
  };
  return {
    findings: together(findings, await keyFindings(ready, ended.sightings ?? [])),
    notes: excused("note"),
    details: limits.details,
  };
}

/**
 * Excludes temporary counts, such as a queue's length or the rows in an intermediate state. They say nothing about
 * effects.
 */
function judgedSites({ reader, plays, journeys, roles }: ReadyJourneys): readonly Site[] {
  return [...reader.sites.values()].filter(({ name, kind, states }) => {
    const units = journeys.flatMap(({ steps }) => steps.flatMap(({ unit }) => unit.get(name) ?? []));
    const isLasting = journeys.some(({ unit }) => unit.has(name));
    if (!roles.counts(name) || plays.uneven.has(name)) return false;
    if (kind === "state") return isLasting && units.every((unit) => unit > 0);
    if (states !== undefined || (kind === "rows" && !plays.late.has(name) && isOfRepeat(name, journeys))) return true;
    return isLasting || (units.length > 0 && (kind === "amount" || !plays.late.has(name)));
  });
}

/** Whether both fault-free repeats of a request that must count once added a row to this table. */
function isOfRepeat(table: string, journeys: ReadyJourneys["journeys"]): boolean {
  return journeys
    .flatMap(({ steps }) => steps.filter(({ isOnce }) => isOnce))
    .some(({ repeat, evidence }) => repeat?.adds.has(table) && evidence?.ofRepeat.some(({ place }) => place === table));
}

function limitsOf({ changes, reader, roles, plays, journeys, stage }: ReadyJourneys, sites: readonly Site[]) {
  const steps = journeys.flatMap((one) => one.steps).filter((one) => !isRead(one));
  const places = new Set(sites.map(({ place }) => place));
  const written = journeys.flatMap(({ unit }) => [...unit.keys()].flatMap((name) => reader.sites.get(name) ?? []));
  const uncounted = [...grouped(written, ({ place }) => place)].flatMap(([place, own]) => {
    const site = own.find(({ kind }) => kind === "rows") ?? own[0];
    const why = roles.whyNotCounted(site);
    return places.has(place) || why === undefined ? [] : { text: `${place} (${why})`, isKeys: roles.holdsKeys(site) };
  });
  const notCounted = (ofKeys: boolean) =>
    list(
      "not counted as effects",
      uncounted.flatMap(({ text, isKeys }) => (isKeys === ofKeys ? text : [])),
    );
  const isCounted = ({ unit }: JourneyStep): boolean => sites.some(({ name }) => unit.has(name));
  const without = (has: (step: JourneyStep) => boolean, among: readonly JourneyStep[]) =>
    routesOf(among).filter((route) => !steps.some((one) => one.route === route && has(one)));
  // Separates the uneven sums whose rows are still counted, such as a running total, which differs for each user.
  const uneven = grouped(plays.uneven, (name) => sites.some((one) => one.name === reader.sites.get(name)?.place));
  const list = (text: string, names: readonly string[] = []) =>
    names.length === 0 ? [] : [`${text}: ${[...new Set(names)].join(", ")}`];
  const notTwice = "not counted, because two users did not add twice as much as one";
  const unread = changes
    .filter(({ place, expires }) => !expires && !reader.tables.has(place) && !isPattern(place))
    .flatMap(({ place }) => (isListed(stage.target.file.tables?.ignore ?? [], { table: place }) ? [] : place));
  const { effects, totals } = stage.target.file;
  return {
    gaps: [
      ...reader.refusals,
      ...list("not counted, because a load cannot read them", unread),
      ...list(notTwice, uneven.get(false)).map(
        (text) => `${text}. Let the test create its own objects, or name these in \`tables.ignore\``,
      ),
      ...(sites.length === 0 ? ["the users changed no row, amount, or call that can be counted"] : []),
      ...(steps.some(({ isOnce }) => isOnce)
        ? []
        : ["no route promises to take effect once, so none got a duplicate: write `once` in `routes`"]),
    ],
    // Uncounted idempotency key records are only a detail. They prevent duplicates, and are not effects.
    details: notCounted(true),
    watched: {
      tables: [...new Set(sites.flatMap(({ kind, place }) => (kind === "calls" ? [] : place)))].sort(),
      dependencies: [...new Set(sites.flatMap(({ dependency }) => dependency ?? []))],
      queries: [],
      omitted: [
        ...notCounted(false),
        ...list(notTwice, uneven.get(true)),
        ...list(
          "these routes may run again, so they got no duplicates",
          without(
            ({ isOnce }) => isOnce,
            steps.filter((one) => one.places.length > 0),
          ),
        ),
        ...list(
          "no counted effect before the response",
          without(
            isCounted,
            steps.filter(({ isOnce }) => isOnce),
          ),
        ),
        ...list(
          "not read in a journey",
          Object.entries({
            "`effects`": effects,
            "`totals`": totals,
            "the messages in RabbitMQ": stage.running.broker,
            "the calls at ${processor}": stage.running.processor,
          }).flatMap(([name, given]) => (given ? name : [])),
        ),
      ],
    },
  };
}

/** One violation per kind of harm. A sum that could be either kind joins the worst one. */
function violationsOf(
  found: readonly SumFinding[],
  ready: ReadyJourneys,
  { earlier, readings, sightings = [] }: Ended,
): readonly LoadViolation[] {
  const worst = (["twice", "lost"] as const).find((harm) => found.some((one) => one.harm === harm));
  return [...grouped(found, ({ harm }) => harm ?? worst)].map(([harm, own]) => {
    const [{ expected, actual }] = own;
    const { id, statement } = harm === "lost" ? acknowledgedEffectExists : atMostOneEffect;
    const more = own.length > SHOWN_MAX ? `; and ${counted(own.length - SHOWN_MAX, "other sum")}` : "";
    const names = own.flatMap(({ site: { name } }) => (ready.plays.late.has(name) ? [] : name));
    const { rate, text } = onsetOf(names, readings);
    const when = `${text}. ${harm === "twice" && rate === undefined ? beginningText(names, earlier) : ""}`;
    const overwritten = own.flatMap(({ isOverwritten, site }) => (isOverwritten ? site.name : [])).join(", ");
    const how = overwritten && `All row counts are right, so updates of ${overwritten} were probably lost in a race. `;
    const { cause, key } = causeOf(own, harm === "twice" ? sightings : [], ready);
    return {
      invariant: id,
      statement,
      kind: harm === undefined ? "wrong-total" : harm === "lost" ? "missing-effect" : "extra-effect",
      ...(harm && { harm }),
      count: Math.max(...own.map((one) => (one.harm === harm ? one.count : 0))),
      ...(rate !== undefined && { beganAtRate: rate }),
      atMs: ready.stage.now() / 1000,
      message: `${own.slice(0, SHOWN_MAX).map(findingText).join("; ")}${more}. ${how}${when}${cause}`,
      expected,
      actual,
      ...NO_REQUESTS,
      key,
    };
  });
}

/** Says whether the harm began before the overload. Empty if these sums were not read before it. */
function beginningText(names: readonly string[], earlier: Ended["earlier"]): string {
  if (earlier === undefined || names.length === 0) return "";
  const hasBegun = earlier.some(({ site }) => names.includes(site.name));
  return hasBegun ? "It began before the overload. " : "It showed only after the overload. ";
}
