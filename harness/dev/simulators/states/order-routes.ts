/**
 * A test fixture with the routes `pay`, `ship`, and `cancel` of a shop order. A state machine replaces the service. The
 * fixture lists the trials that are planned for these routes, and does not play them.
 */

import type { PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import { explorerOf } from "../../../journeys/trials/experiments/states/explorer.ts";
import { objectKindsOf } from "../../../journeys/trials/experiments/states/object-kinds.ts";
import type { Extent, JourneyRoute, Phase } from "../../../journeys/trials/journey-route.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { sketchedRequests } from "../../testing/recording-sketch.ts";
import { idOf } from "../keys/shop.ts";
import { gapsOf, type Setting, shopRoute } from "../keys/shop-route.ts";
import { explorerOn, type Machine, type Options } from "./machine.ts";

export interface OrderSetting extends Setting, Pick<Options, "saved"> {
  readonly machine: Machine;
  readonly steps?: Options["facts"];
  /** Overrides properties of the `RouteRun` objects of the routes `cancel` and `ship`. */
  readonly otherRuns?: object;
  /** Overrides parts of those routes, such as `plays`. */
  readonly others?: object;
  readonly hasFailedRace?: boolean;
  readonly shipsOther?: boolean;
  /** Overrides properties of `end`, the final result of each baseline run. */
  readonly end?: object;
}

export type OrderCase = readonly [sentence: string, setting: OrderSetting, lines: readonly unknown[]];

/** Builds the recording of a test that pays and ships one order, and then cancels a second order. */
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
 * Runs one kind of trial (`phase`) on the route `pay`. Returns one line for each distinct trial, with its requests and
 * the requests that lead to its starting state. Further lines list the trials that were considered, but left out.
 */
export async function candidatesInStates(phase: Phase, setting: OrderSetting): Promise<readonly string[]> {
  const [all, lines, shop] = [recording(setting), new Set<string>(), shopRoute(setting).route];
  const { run } = shop;
  const route = {
    ...shop,
    request: Object.assign(all[2], setting.request),
    all,
    contract: undefined,
  } as unknown as JourneyRoute;
  const end = { changes: [], responses: [{ reading: "success" }], ...setting.end };
  const play = { open: [], rows: [], end, record: () => ({ end }) };
  const note = (verb: string, { walk, bound, kind }: Partial<PlannedTrial>) => {
    const steps = Object.values(walk?.members ?? {}).map((names) => names.at(-1));
    lines.add(`${verb} ${bound?.kind ?? kind}: ${steps.join(" with ")} after [${walk?.after.join(", ")}]`);
    return { play, review: { level: "failure", ...setting.review } };
  };
  Object.assign(run.judge, {
    bookingsIn: (_: unknown, changes: readonly StateChange[]) =>
      changes.filter(({ kind, cells }) => kind === "call" || "booked" in cells),
  });
  Object.assign(
    route.baselines,
    { of: (sent: readonly string[]) => ({ play, trial: { sent, end }, points: [] }) },
    setting.baselines,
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
    const { start, take, transitions } = explorerOn(setting.machine, { facts });
    Object.assign(explorerOf(route, kind), { start, takeOnce: take, transitions, saved });
  }
  const others = all
    .slice(3)
    .map(
      (request) => ({ ...route, ...setting.others, request, run: { ...run, ...setting.otherRuns } }) as JourneyRoute,
    );
  await phase(route, { isQuick: setting.isQuick ?? false } as Extent, [route, ...others]);
  return [...lines, ...gapsOf(route)];
}
