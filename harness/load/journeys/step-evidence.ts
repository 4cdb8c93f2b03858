/** Runs the same experiments on a recording as `run` does, so that a load gives each table the same role. */

import type { JourneyContext } from "../../journeys/journey-context.ts";
import { sequenceTrial } from "../../journeys/plans/route-plans.ts";
import { RouteSetting } from "../../journeys/play/route-setting.ts";
import type { RestorableTarget } from "../../journeys/play/service/restorable-target.ts";
import type { JourneyRequest } from "../../journeys/record/journey-requests.ts";
import { isPage } from "../../journeys/record/journey-requests.ts";
import { rolesIn } from "../../journeys/record/route-facts.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import { type StateChange, stateColumnsOf, type Varying } from "../../model/run/state-changes.ts";
import { type JourneyFile, snapshotNameOf } from "../../model/target/journeys.ts";
import { PlacedFaults } from "../../operations/run/faults/placed-faults.ts";
import { AttemptBuilder } from "../../operations/run/sending/attempt-builder.ts";
import { Sender } from "../../operations/run/sending/sender.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { isSame, movedBy } from "./sums.ts";

const SCENARIO = "roles";
/** The wait after a repeat, because a log is often written after the response. */
const LATE_MS = 40;

export interface StepEvidence {
  readonly facts: RouteFacts;
  /** The changes of the request and its jobs, up to the next writing request. */
  readonly changes: readonly StateChange[];
  readonly ofRepeat: readonly StateChange[];
  /** The numeric columns of existing rows that the request changes in both recordings, as `table.column`. */
  readonly moved: readonly string[];
  /** The columns that it changes from one word to another in both recordings. */
  readonly states: readonly string[];
}

/** A request that writes. `other` is the same request in the journey's other recording. */
type Writer = JourneyRequest & { readonly other: JourneyRequest };

/** Returns the evidence for each of `writers`, and restores the stores afterwards. */
export async function evidenceOf(
  service: JourneyContext,
  target: RestorableTarget,
  [journey, file]: readonly [string, JourneyFile],
  { all, writers }: { readonly all: readonly JourneyRequest[]; readonly writers: readonly Writer[] },
): Promise<readonly StepEvidence[]> {
  const end = await target.state.checkpoint();
  const roles = await rolesIn({ service, target }, all);
  const found: StepEvidence[] = [];
  for (const [at, one] of writers.entries()) {
    const until = writers[at + 1]?.before ?? end;
    const changes = target.state.changes(one.before, until);
    const facts: RouteFacts = {
      ...roles,
      journey,
      route: one.route,
      onceBy: one.onceBy ? { [one.route]: one.onceBy } : {},
      varying: { ...unsteadyNumbers(changes, one), ...target.noise.varying },
      ...(file.logs && { snapshot: { name: snapshotNameOf(journey, file), logs: file.logs } }),
      ...(one.isScheduled && { isScheduled: true }),
      ...(isPage(one) && { isPage: true }),
      unread: [],
      faultMay: {},
      // A load plays no trials, which need the remaining facts.
      requests: {},
      gaps: [],
      situations: [],
      results: [],
      differentRequest: "open",
      callRules: { optional: [], required: [] },
      mayRace: true,
      firstCalls: [],
      keylessCalls: {},
    };
    const ofRepeat = one.answer === "untested" ? [] : await repeat(new RouteSetting({ service, target }, one, until));
    const inBoth = (sitesIn: typeof movedIn) => sitesIn(one).filter((site) => sitesIn(one.other).includes(site));
    found.push({ facts, changes, ofRepeat, moved: inBoth(movedIn), states: inBoth(statesIn) });
  }
  await target.state.restore(end);
  // Clears the mocks' keys. The first users get the same generated ids as these plays, and the service may derive
  // provider keys from them.
  service.running.dependencies?.forgetBefore(performance.now());
  return found;
}

async function repeat({ plays, name, target }: RouteSetting): Promise<readonly StateChange[]> {
  const play = await plays.begin(sequenceTrial("clean", [name]));
  await play.send([name], 0);
  await target.waits.settle(LATE_MS);
  return play.look();
}

/**
 * The numeric columns that the request changes by different amounts in the two recordings, such as a duration or an id.
 */
function unsteadyNumbers(changes: readonly StateChange[], one: Writer): Varying {
  const [own, other] = [movedBy(one.changes), movedBy(one.other.changes)];
  const sites = [...movedBy(changes).keys()].filter(
    (site) => other.has(site) && !isSame(own.get(site), other.get(site)),
  );
  return Object.fromEntries(sites.map((site) => [site, "value"]));
}

function movedIn({ changes }: JourneyRequest): readonly string[] {
  return [...movedBy(changes.filter(({ kind }) => kind === "update")).keys()];
}

function statesIn({ changes }: JourneyRequest): readonly string[] {
  return changes.flatMap((change) => stateColumnsOf(change).map((column) => `${change.place}.${column}`));
}

export function contextOf(stage: Stage): JourneyContext {
  const builder = new AttemptBuilder(stage, SCENARIO);
  const sender = new Sender(stage, new PlacedFaults(stage.now), () => builder.nextId());
  const around = (): never => {
    throw new Error("a baseline has no fault");
  };
  return { ...stage, scenario: SCENARIO, builder, sender, faults: { around } };
}
