/**
 * Decides which sums a load checks, and how serious a wrong sum is. It applies the table roles and the policy of `run`
 * to the recorded writes that change each sum.
 */

import type { Weight } from "../../journeys/judge/policy.ts";
import { isNamedAsAmount } from "../../journeys/judge/roles/names.ts";
import { isKnownQuantity, isOtherNumber } from "../../journeys/judge/roles/quantities.ts";
import { isCounted, roleOf } from "../../journeys/judge/roles/roles.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { differencesBetween, type StateChange, type StateDifference } from "../../model/run/state-changes.ts";
import { isNamedAsQuantity } from "../../model/run/usual-names.ts";
import { ROLE_WORDS } from "../../report/reporters/route-limits.ts";
import type { Journey, JourneyStep } from "./journey.ts";
import { groupOf, type WritingStep, weightOfRetry } from "./step-group.ts";
import { isNamedIn, type Site } from "./sums.ts";

const EFFECT: Weight = { level: "failure", rule: "effect" };

interface Write {
  readonly step: JourneyStep;
  readonly group: RouteGroup;
  readonly write: StateDifference;
}

export interface Course {
  readonly isLost?: boolean;
  /** A request was hit by a fault or got an error. */
  readonly isDisturbed?: boolean;
  /** Returns false for a step that had no repeat and no error, and so cannot explain a wrong sum. */
  readonly isSuspect?: (step: JourneyStep) => boolean;
}

export class SumRoles {
  readonly #journeys: readonly Journey[];
  readonly #sites: ReadonlyMap<string, Site>;
  readonly #rules: RouteGroup["rules"];

  /** Keeps the arguments by reference, because the baseline runs still change the steps and add sites. */
  constructor(journeys: readonly Journey[], sites: ReadonlyMap<string, Site>, rules: RouteGroup["rules"]) {
    this.#journeys = journeys;
    this.#sites = sites;
    this.#rules = rules;
  }

  readonly counts = (name: string): boolean => {
    const site = this.#sites.get(name);
    return site !== undefined && this.whyNotCounted(site) === undefined;
  };

  /** Whether a second write at this site would be a failure, and not only a question. */
  readonly isEffect = (name: string): boolean => {
    const site = this.#sites.get(name);
    return site !== undefined && this.counts(name) && this.#writesAt(site).some(failsTwice);
  };

  whyNotCounted(site: Site): string | undefined {
    if (isNamedIn(this.#rules.ignore, site)) return "in `tables.ignore`";
    if (site.kind === "calls" || this.#rules.count.includes(site.name)) return undefined;
    const reasons = this.#writesAt(site).map((one) => whyNoEffect(site, one));
    return reasons.includes(undefined) ? undefined : reasons[0];
  }

  holdsKeys(site: Site): boolean {
    return this.#writesAt(site).every(({ group, write }) => roleOf(group, write)?.kind === "keys");
  }

  expires(site: Site): boolean {
    return this.#writesAt(site).some(({ write }) => write.change.expires);
  }

  /**
   * A sum does not show which route changed it. So if the policy rates its routes differently, the result is a
   * question.
   */
  weightOf(site: Site, { isLost, isDisturbed = false, isSuspect = () => true }: Course): Weight {
    const all = site.kind === "calls" ? [] : this.#writesAt(site);
    const suspects = all.filter(({ step }) => isSuspect(step));
    const weights = (suspects.length > 0 ? suspects : all).map(({ step, group, write }) => {
      const difference = isLost && write.side === "extra" ? ({ ...write, side: "missing" } as const) : write;
      // A fault is no excuse if a repeat without a fault adds the same.
      return weightOfRetry(group, difference, isDisturbed && !(step.isOnce && step.repeat?.adds.has(site.name)));
    });
    const mild = weights.find(({ level }) => level !== "failure");
    if (mild === undefined) return EFFECT;
    return weights.every(({ level }) => level === "note") ? mild : { ...mild, level: "question" };
  }

  /**
   * The writes that change this sum. If none was recorded, a job wrote after the recording, and any step may have
   * started that job.
   */
  #writesAt(site: Site): readonly Write[] {
    const steps = this.#journeys.flatMap(({ steps: own }) => own.filter((one): one is WritingStep => !!one.evidence));
    const among = (changesOf: (step: WritingStep) => readonly StateChange[]) =>
      steps.flatMap((step) =>
        writesIn(changesOf(step), site).map((write) => ({
          step,
          write,
          group: groupOf(step, this.#sites, this.#rules),
        })),
      );
    const recorded = among(({ evidence: { changes, ofRepeat } }) =>
      writesIn(changes, site).length > 0 ? changes : ofRepeat,
    );
    return recorded.length > 0 ? recorded : among((step) => [unrecordedChange(site, this.#journeys, step)]);
  }
}

function whyNoEffect(site: Site, one: Write): string | undefined {
  const { group, write } = one;
  const { varying } = group.facts;
  if (site.kind === "amount" && !addsUp(site, one)) return "no amounts";
  if (isCounted(group, write)) return undefined;
  if ([site.place, site.name].some((name) => varying[name] === "write")) return "changed without a request";
  const role = roleOf(group, write);
  if (role !== undefined) return ROLE_WORDS[role.kind];
  return write.change.expires && !failsTwice(one) ? "keys that expire" : undefined;
}

function failsTwice({ group, write }: Write): boolean {
  return weightOfRetry(group, write, false).level === "failure";
}

/**
 * Whether the column is an amount worth summing. Other numbers in a new row may be times or positions, and the row
 * itself is counted anyway.
 */
function addsUp({ name, column = "" }: Site, { group, write }: Write): boolean {
  const { varying, evidence } = group.facts;
  if (evidence?.numbers[name]?.type === "id") return false;
  if (isNamedAsQuantity(column) && isNamedAsAmount(column)) return true;
  if (write.side !== "other") return !(name in varying) && isKnownQuantity(group, name);
  return isOtherNumber(group, write) && (!(name in varying) || isNamedAsAmount(column));
}

function writesIn(changes: readonly StateChange[], { place, column, states }: Site): readonly StateDifference[] {
  const own = changes.filter((one) => one.place === place);
  return differencesBetween(own, [], {}).flatMap((write): StateDifference | [] => {
    if (write.side === "other") return write.column === column ? write : [];
    return { ...write, change: { ...write.change, cells: { ...write.change.cells, ...states } } };
  });
}

/** A synthetic insert, with the amounts that one user adds to this table. */
function unrecordedChange({ place }: Site, journeys: readonly Journey[], step: JourneyStep): StateChange {
  const unit = journeys.find(({ steps }) => steps.includes(step))?.unit ?? [];
  const cells = [...unit].flatMap(([name, amount]) => {
    const column = name.slice(place.length + 1);
    return name.startsWith(`${place}.`) && isNamedAsQuantity(column) ? [[column, String(amount)]] : [];
  });
  return { place, kind: "insert", cells: Object.fromEntries(cells) };
}
