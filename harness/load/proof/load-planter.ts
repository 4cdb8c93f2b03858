/**
 * The self-check of a load: adds artificial defects to a window's history, and to the totals of changes that identify
 * no operation. A write that is missing from a window is expected in those totals, so both are judged.
 */

import type { Defect, Outcome, Place, Victim } from "../../model/judging/place.ts";
import type { Share } from "../../model/run/footprint.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { siteOf } from "../../model/run/outbound.ts";
import { withFootprints } from "../../operations/judge/footprints/footprints.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { Planter } from "../../operations/judge/proof/planter.ts";
import type { Findings } from "../judging/findings.ts";
import { sharesIn } from "../judging/window-verdict.ts";
import type { Conservation, StepKind } from "../watching/conservation.ts";

export interface Balances {
  readonly conservation: Conservation;
  /** A time after the last real change. The artificial defects get this timestamp. */
  readonly endedAt: number;
  /** Judges the totals in `conservation` for the table or call with this id, as the load would. */
  findingsAt(conservation: Conservation, id: string): Findings;
}

/** For each defect: the kind of change that one execution makes, and how many times. */
const PLANTED: Readonly<Record<Defect, readonly [StepKind, number]>> = {
  second: ["usual", 2],
  missing: ["usual", 0],
  "wrong-amount": ["odd", 1],
};
const WORST_FIRST: readonly Outcome[] = ["fails", "asks", "allowed", "passes"];
/** The window number for artificial defects. No real window uses it. */
const PLANTED_WINDOW = 0;

export class LoadPlanter {
  readonly places: readonly Place[];
  readonly #planter: Planter;
  readonly #balances: Balances;
  readonly #shares: readonly Share[];

  constructor(window: RunHistory, balances: Balances) {
    const judgement = judge(window, invariants);
    this.#planter = new Planter(window, judgement);
    this.#balances = balances;
    this.#shares = sharesIn(judgement.history).filter(({ id }) => balances.conservation.places.includes(id));
    this.places = this.#shares
      .filter((share) => hasUnnamed(share, balances))
      .reduce((places, share) => withUnnamed(places, share, window), this.#planter.places);
  }

  /** Returns null if the defect does not apply to the place. */
  outcomeOf(place: Place, defect: Defect, victims: readonly Victim[]): Outcome | null {
    const shares = this.#shares.filter(({ name }) => name === place.name);
    const planted = place.plant(defect, victims);
    if (planted === null) {
      const share = shares.find((one) => hasUnnamed(one, this.#balances));
      return share === undefined ? null : this.#withUnnamedDefect(share, defect, victims.length);
    }
    const ofWindow = this.#planter.outcomeOf(place, defect, victims);
    if (ofWindow === "fails" || shares.length === 0) return ofWindow;
    const after = sharesIn(withFootprints(planted));
    const ofBalance = shares.map((before) => {
      const { must, may, mayLack = 0 } = after.find(({ id }) => id === before.id) ?? before;
      const added = { must: must - before.must, may: may - before.may || 0, mayLack: mayLack - (before.mayLack ?? 0) };
      return added.must > 0 ? this.#withOperations({ ...before, ...added }, "usual", 0) : "passes";
    });
    return WORST_FIRST.find((one) => one === ofWindow || ofBalance.includes(one)) ?? null;
  }

  #withUnnamedDefect(share: Share, defect: Defect, count: number): Outcome | null {
    if (defect === "wrong-amount" && share.site?.kind !== "sum") return null;
    const [kind, times] = PLANTED[defect];
    const due = count * share.unit;
    const mayLack = (share.mayLack ?? 0) === share.must ? due : 0;
    return this.#withOperations({ ...share, must: due, may: due, mayLack }, kind, times * due);
  }

  /** Judges a copy of the totals with extra retried operations that made `steps` changes. */
  #withOperations(share: Share, kind: StepKind, steps: number): Outcome {
    const { conservation, endedAt, findingsAt } = this.#balances;
    const [copy, span] = [conservation.copy(), { from: endedAt, until: endedAt }];
    const count = Math.ceil(share.must / share.unit);
    const suspects = { operations: count, executions: count, retries: count };
    const interrupted = { operations: 0, executions: 0, retries: 0 };
    copy.count(share.id, kind, span, steps);
    copy.setWindow(PLANTED_WINDOW, { openedAt: endedAt, shares: [share], suspects, interrupted }, [span]);
    const { violations, weakEvidence, gaps, limited } = findingsAt(copy, share.id);
    if (violations.length > 0) return "fails";
    if (weakEvidence.length + gaps.length > 0) return "asks";
    return limited > 0 || (steps === 0 && share.mayLack === share.must) ? "allowed" : "passes";
  }
}

function hasUnnamed({ id, must, isTied }: Share, { conservation }: Balances): boolean {
  return must > 0 || (!isTied && conservation.total("usual", [id]) > 0);
}

/**
 * Adds placeholder victims for changes that identify no operation. A window lacks these changes, so the planter finds
 * no victim there, or not even the route.
 */
function withUnnamed(places: readonly Place[], share: Share, { scenarios }: RunHistory): readonly Place[] {
  const { name, must, unit } = share;
  const victim = { scenario: 0, reference: "", isRetried: true, isDisturbed: false };
  const unnamed = { victims: Array.from({ length: Math.ceil(must / unit) || 1 }, () => victim), plant: () => null };
  const excuses = must === 0 ? { missing: "the call is not required" } : {};
  const added = Object.entries(scenarios[0]?.outbound?.footprints ?? {})
    .filter(([, sites]) => sites.some((site) => siteOf(site) === name))
    .filter(([operation]) => !places.some((one) => one.name === name && one.operation === operation))
    .map(([operation]): Place => ({ operation, name, excuses, choices: [], ...unnamed }));
  return [
    ...places.map((one) => (one.name === name && one.victims.length === 0 ? { ...one, ...unnamed } : one)),
    ...added,
  ];
}
