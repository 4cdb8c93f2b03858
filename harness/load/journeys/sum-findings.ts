/** Compares each sum with the responses that the users got. `harmsOf` decides whether a difference is harm. */

import { harmsOf } from "../../model/judging/harm.ts";
import { routeAt } from "../../model/run/outbound.ts";
import type { Harm } from "../../model/target/harm.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { Books } from "./books.ts";
import type { Journey, JourneyStep } from "./journey.ts";
import type { SumRoles } from "./sum-roles.ts";
import { isNamedIn, isSame, type Site, type Sums } from "./sums.ts";

export interface Counted {
  readonly file: Pick<TargetFile, "tables" | "dependencies" | "work">;
  readonly journeys: readonly Journey[];
  readonly roles: SumRoles;
  readonly books: Books;
  /** The sites that are judged. */
  readonly sites: readonly Site[];
  readonly late: ReadonlySet<string>;
  readonly hasFaults: boolean;
  /** The stored totals whose lost updates were confirmed by short bursts of concurrent users after the load test. */
  readonly raced?: readonly string[];
}

export interface SumFinding {
  readonly site: Site;
  /** Undefined if requests move the sum in both directions, so that a duplicate cannot be told from a loss. */
  readonly harm: Harm | undefined;
  /** True if a total, such as a balance, is wrong although the row counts are right. That suggests lost updates. */
  readonly isOverwritten?: true;
  /** The minimum number of affected requests. */
  readonly count: number;
  /** How far the sum is outside its expected range. Negative if it is below. */
  readonly excess: number;
  readonly expected: string;
  readonly actual: string;
  /** The steps that change the sum. */
  readonly steps: readonly JourneyStep[];
  /** Why this finding is not a failure. A `note` does not affect the result at all. */
  readonly excuse?: { readonly level: "note" | "gap"; readonly text: string } | undefined;
}

/** `grown` is the change of each sum since before the first user. */
export function sumFindings(counted: Counted, grown: Sums): readonly SumFinding[] {
  const all = counted.sites.flatMap((site) => findingAt(site, counted, grown.get(site.name) ?? 0) ?? []);
  return all.map((one) => ({
    ...one,
    excuse: excuseOf(one, all, counted, grown),
    ...(hasLostUpdates(one, all, counted) && { harm: "lost", isOverwritten: true }),
  }));
}

/**
 * Whether a wrong stored total suggests lost updates. It does if no fault was injected and the row counts are right.
 */
function hasLostUpdates({ site, harm, steps }: SumFinding, all: readonly SumFinding[], counted: Counted): boolean {
  if (site.kind !== "amount" || harm === "twice" || steps.length === 0 || counted.hasFaults) return false;
  const addsRow = ({ unit }: JourneyStep): boolean =>
    counted.sites.some(({ kind, name }) => kind === "rows" && unit.has(name));
  const isUpdated = steps.some(({ unit }) => !unit.has(site.place));
  const isRepeated = steps.some(({ isOnce, repeat }) => isOnce && repeat?.adds.has(site.name));
  return isUpdated && steps.every(addsRow) && !isRepeated && all.every((one) => one.site.kind !== "rows");
}

/**
 * Whether the expected range of a later sum could still hide an earlier surplus. If not, the service has reversed it.
 */
export function mayStillHide({ site, excess }: SumFinding, { journeys, books, late }: Counted, grown: Sums): boolean {
  const { least, most } = books.dueAt(site.name, journeys, late.has(site.name));
  const rest = (grown.get(site.name) ?? 0) - excess;
  return isSame(rest, least) || isSame(rest, most) || (least < rest && rest < most);
}

function findingAt(site: Site, { journeys, books, late }: Counted, found: number): SumFinding | undefined {
  const { least, most } = books.dueAt(site.name, journeys, late.has(site.name));
  if (isSame(found, least) || isSame(found, most)) return undefined;
  const steps = journeys.flatMap((one) => one.steps).filter((one) => moves(one, site));
  const units = [...steps, ...(late.has(site.name) ? journeys : [])].flatMap(({ unit }) => unit.get(site.name) ?? []);
  const falls = units.length > 0 && units.every((unit) => unit < 0);
  const [must, may, moved] = falls ? [-most, -least, -found] : [least, most, found];
  const source = site.kind === "calls" ? "call" : "total";
  const tally = { source, site: site.name, least: moved, most: moved, isProof: true, isMain: true } as const;
  const [harm] = harmsOf({ told: "success", must, may, accepted: 0, tallies: [tally] });
  // Ignores too many rows in one state. An interrupted request may leave any state, and its row is counted anyway.
  if (harm === undefined || (site.kind === "state" && harm === "twice")) return undefined;
  const isOneWay = falls || units.every((unit) => unit > 0);
  const size =
    units.length === 0 || (site.kind === "calls" && late.has(site.name)) ? 1 : Math.max(...units.map(Math.abs));
  return {
    site,
    harm: isOneWay ? harm : undefined,
    count: Math.max(1, Math.round(Math.max(least - found, found - most) / size)),
    excess: found > most ? found - most : found - least,
    expected: isSame(least, most) ? numberText(most) : `${numberText(least)} to ${numberText(most)}`,
    actual: numberText(found),
    steps: late.has(site.name) ? [] : steps,
  };
}

function moves({ unit, isOnce, repeat }: JourneyStep, { name }: Site): boolean {
  return unit.has(name) || (isOnce && repeat?.adds.has(name) === true);
}

function excuseOf(
  finding: SumFinding,
  all: readonly SumFinding[],
  counted: Counted,
  grown: Sums,
): SumFinding["excuse"] {
  const { site, harm, count, steps } = finding;
  const { file, books, journeys, sites, late, roles } = counted;
  const note = (text: string) => ({ level: "note", text }) as const;
  const gap = (text: string) => ({ level: "gap", text }) as const;
  const own = steps.length > 0 ? steps : undefined;
  const failed = books.sum("failed", own);
  const isDisturbed = counted.hasFaults || failed > 0;
  const { atMostOnce, preset, ignoresKeys } = file.dependencies?.[site.dependency ?? ""] ?? {};
  const mayRepeat = atMostOnce === false || (atMostOnce === undefined && (preset === "smtp" || ignoresKeys));
  const ignore = `If it is no effect, add \`tables.ignore: [${JSON.stringify(site.place)}]\``;
  if (harm === "lost" && isNamedIn(file.tables?.sometimes, site)) return note("`tables.sometimes` allows that");
  if (isDisturbed && (harm === "twice" ? mayRepeat : atMostOnce))
    return note("That follows a fault, and the dependency takes no key");
  if (harm !== "twice" && late.has(site.name) && file.work?.comesBackMs === undefined)
    return gap("A job may still do that work: say in `work.comesBackMs` how long it may take");
  if (isNamedIn(file.tables?.count, site)) return undefined;
  if (finding.excess < 0 && roles.expires(site)) return note("Its store removes it when it expires");
  const isSuspect = (step: JourneyStep) => counted.hasFaults || books.of(step).repeats + books.of(step).failed > 0;
  const { level, because } = roles.weightOf(site, { isLost: harm === "lost", isDisturbed, isSuspect });
  if (level === "note") return note(`That is no harm: ${because}`);
  if (level === "question") {
    // Does not suggest `tables.ignore` for rows of failed tries, because the table's other rows are effects.
    const accept = site.states ? "If so, write `tables.undecided: warn`" : ignore;
    const text = `That may be no harm: ${because}. ${accept}, or else name ${site.place} in \`tables.count\``;
    return file.tables?.undecided === "warn" ? note(text) : gap(text);
  }
  const users = journeys.reduce((sum, one) => sum + books.finished(one), 0);
  const isUnexplained = (one: SumFinding): boolean => one.count > books.sum("repeats", own) + failed;
  const isPurged = all.some((one) => one.site.name === site.place && one.harm === "lost" && isUnexplained(one));
  if (counted.raced?.includes(site.name)) return undefined;
  const cause = hasLostUpdates(finding, all, counted)
    ? "Races may have lost most updates, but short bursts did not show that. Or a timer changes the sum"
    : "No repeat explains so many, so a timer may change it";
  if ((count > users / 2 && isUnexplained(finding)) || (isPurged && site.kind !== "calls"))
    return gap(`${cause}. ${ignore}`);
  if (harm !== "twice" && books.stopped >= count && (harm === undefined || site.kind === "state"))
    return gap("The service may have undone the work of users who stopped halfway: use a lower rate");
  if (!isDisturbed) return undefined;
  const amounts = sites.filter(({ kind, place }) => kind === "amount" && place === site.place);
  const addsUp = amounts.length > 0 && !all.some((one) => one.site.kind === "amount");
  if (site.name === site.place && harm === "twice" && addsUp && count <= 2 * failed)
    return note("All amounts are right, so the failed tries were applied and then reversed");
  const undoing = [...grown.keys()].find(
    (name) => routeAt(name).dependency === site.dependency && journeys.every(({ unit }) => !unit.has(name)),
  );
  if (harm === "twice" && undoing) return gap(`${undoing} may have undone them: \`idemproof run\` decides that`);
  const isPlain = site.kind === "calls" ? mayRepeat : amounts.length === 0 && !steps.some(({ hasKey }) => hasKey);
  return isPlain && harm === "lost" && site.kind !== "state"
    ? gap(`If a fault may lose it, add \`tables.sometimes: [${JSON.stringify(site.place)}]\``)
    : undefined;
}

export function findingText({ site: { kind, name }, expected, actual }: SumFinding): string {
  const found = {
    rows: `${name} got ${actual} rows`,
    state: `${actual} rows got ${name}`,
    amount: `the sum of ${name} changed by ${actual}`,
    calls: `${name} was executed ${actual} times`,
  };
  return `${found[kind]}, expected ${expected}`;
}

function numberText(value: number): string {
  return (value + 0).toLocaleString("en", { maximumFractionDigits: 4 });
}
