/** The routes of one order, with a state machine in place of the service. Their trials are only listed, not played. */

import type { PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import { objectKindsOf } from "../../../journeys/trials/experiments/states/object-kinds.ts";
import { walkerOf } from "../../../journeys/trials/experiments/states/walker.ts";
import type { Extent, JourneyRoute, Phase } from "../../../journeys/trials/journey-route.ts";
import { sketchedRequests } from "../../testing/recording-sketch.ts";
import { idOf } from "../keys/shop.ts";
import { gapsOf, type Setting, shopRoute } from "../keys/shop-route.ts";
import { type Machine, type Options, walkerOn } from "./machine.ts";

export interface OrderSetting extends Setting, Pick<Options, "saved"> {
  readonly machine: Machine;
  readonly steps?: Options["facts"];
  /** Overrides members of the runs of the routes `cancel` and `ship`. */
  readonly otherRuns?: object;
  readonly hasFailedRace?: boolean;
  readonly shipsOther?: boolean;
  /** Overrides members of the result (`end`) of each clean play. */
  readonly end?: object;
}

export type OrderCase = readonly [sentence: string, setting: OrderSetting, lines: readonly unknown[]];

/** The test pays and ships one order, and then cancels another one. */
function recording({ shipsOther }: OrderSetting) {
  const [one, other] = [idOf("orders", 1), idOf("orders", 2)];
  const create = (id: string) => ({ path: "/orders", reply: { id }, writes: { orders: { id, status: "new" } } });
  const act = (id: string, verb: string, status: string) => ({
    path: `/orders/${id}/${verb}`,
    key: `key-to-${verb}`,
    writes: { orders: { id, status } },
  });
  return sketchedRequests([
    create(one),
    create(other),
    act(one, "pay", "paid"),
    act(shipsOther ? other : one, "ship", "sent"),
    act(other, "cancel", "gone"),
  ]);
}

/**
 * Runs a phase on the route `pay`. Lists each distinct trial with its state and steps, and then the other candidates.
 */
export async function candidatesInStates(phase: Phase, setting: OrderSetting): Promise<readonly string[]> {
  const [all, lines, { run }] = [recording(setting), new Set<string>(), shopRoute(setting).route];
  const route = { request: Object.assign(all[2], setting.request), all, run } as unknown as JourneyRoute;
  const end = { changes: [], responses: [{ reading: "success" }], ...setting.end };
  const play = { open: [], rows: [], end, record: () => ({ end }) };
  const note = (verb: string, { walk, bound, kind }: Partial<PlannedTrial>) => {
    const steps = Object.values(walk?.members ?? {}).map((names) => names.at(-1));
    lines.add(`${verb} ${bound?.kind ?? kind}: ${steps.join(" with ")} after [${walk?.after.join(", ")}]`);
    return { play, review: { level: "failure", ...setting.review } };
  };
  Object.assign(run.judge, { bookingsIn: () => [] });
  Object.assign(
    run.plays,
    { of: (sent: readonly string[]) => ({ play, trial: { sent, end }, points: [] }) },
    setting.plays,
  );
  Object.assign(run, {
    trials: [],
    try: (plan: PlannedTrial) => note("try", plan),
    player: { play: (plan: PlannedTrial) => note("ask", plan), situationOf: () => "retry" },
    findings: { hasFailedWith: () => false, hasFailedIn: () => setting.hasFailedRace },
  });
  const { saved = [] } = setting;
  const facts: Options["facts"] = (step, from) => ({
    sent: { ...step.action.request, key: `key-of-step-${from.path.length}` },
    ...setting.steps?.(step, from),
  });
  for (const kind of objectKindsOf(route)) {
    const { start, take, passages } = walkerOn(setting.machine, { facts });
    Object.assign(walkerOf(route, kind), { start, take, passages, saved });
  }
  const others = all
    .slice(3)
    .map((request) => ({ ...route, request, run: { ...run, ...setting.otherRuns } }) as JourneyRoute);
  await phase(route, { isQuick: setting.isQuick ?? false } as Extent, [route, ...others]);
  return [...lines, ...gapsOf(route)];
}
