/**
 * Prepares races of two different requests at a limit that they share, such as the last item in stock.
 * With 100 items in stock, both requests would succeed, and a missing lock would not show.
 */

import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { type BuiltRival, buildRival } from "../rivals/build-rival.ts";
import { joinEdited, joinRival, type Rivals } from "../rivals/join-rival.ts";
import type { Meeting } from "../rivals/meeting.ts";
import { hasWorked } from "../rivals/probe.ts";
import { recordingOf } from "../rivals/recording.ts";
import type { Headroom } from "./edge.ts";
import { storedHeadroom } from "./headroom.ts";
import type { Setting } from "./limit-probe.ts";
import { isCarried } from "./moves.ts";
import { AMOUNT_MAX, FEW_TIMES, mayInsertEachUnit } from "./raised-amounts.ts";
import { limitsOf } from "./route-limits.ts";
import { editOf } from "./stored-edits.ts";
import { hasOtherLimits, type Stored, storedOf } from "./stored-probe.ts";

/**
 * Finds the limits that two requests share, and returns one race for each limit.
 * In each such race, either request succeeds alone, but the service does not accept both.
 */
export async function atLimits(
  route: JourneyRoute,
  { rivals, built }: Pick<NonNullable<Meeting["ready"]>, "rivals" | "built">,
): Promise<readonly Rivals[]> {
  const members = [rivals.anchor, rivals.rival] as const;
  const stored = await storedOf(route, { members, from: rivals.start });
  if (stored.checked.length === 0 && !hasOtherLimits(stored)) return [];
  const amounts = amountsOf(route, built, stored);
  const raised = async ({ id, offset }: NonNullable<Setting["amount"]>) => {
    const { field = "", from = 0, step = 0 } = amounts.find((one) => one.id === id) ?? {};
    const decimals = Number.isInteger(from) ? 0 : Math.max(2, String(from).split(".")[1]?.length ?? 0);
    return withAmount(route, built, { field, from, to: Number((from + offset * step).toFixed(decimals)) });
  };
  const routes = members.map((name) => route.requests.named(name).route);
  const limits = await limitsOf(route, {
    name: { id: routes.join(" with "), partner: routes.find((one) => one !== route.run.facts.route) },
    stored,
    moves: stored.checked,
    amounts,
    mayHideCounter: stored.checked.some((move) => isCarried(move, stored.numbers.changes)),
    headroom: async ({ amount, stored: offsets = {} }) =>
      amount ? headroomOf(route, await raised(amount)) : storedHeadroom(route, stored, members, offsets),
  });
  const all: Rivals[] = [];
  for (const { amount, stored: offsets = {} } of limits) {
    const edit = { positions: offsets, words: editOf(stored.numbers, offsets).words };
    const last = amount ? await raised(amount) : await joinEdited(route, built, edit);
    if (last) all.push(last);
  }
  return all;
}

/** Lists the amounts that decide how much the second request uses up, such as the quantity in its cart. */
function amountsOf(route: JourneyRoute, { setup }: BuiltRival, { checked, numbers }: Stored) {
  const recording = recordingOf(route);
  const isChosen = ({ slot, variable, recorded }: Use): boolean =>
    slot.kind === "field" && "kind" in variable && isNumeric(recorded) && Number(recorded) > 0;
  const uses = [setup.action, ...setup.prerequisites.toReversed()].flatMap((name) =>
    recording.actionOf(recording.named(name)).uses.filter(isChosen),
  );
  return [...new Map(uses.map((use) => [`${use.slot.name} ${use.recorded}`, use]))].flatMap(([id, use]) => {
    const from = Number(use.recorded);
    const move = checked.find(({ kind, theirStep }) => kind !== "count" && Math.abs(theirStep) === from);
    if (move === undefined) return [];
    const step = Math.abs(move.step) * numbers.grain;
    return { id, field: use.slot.name, from, step, reach: Math.floor((AMOUNT_MAX - from) / step) };
  });
}

/**
 * Prepares the race again, with a changed amount in the second request.
 * Returns undefined if the service refuses that amount, or inserts one row for each unit of it.
 */
async function withAmount(
  route: JourneyRoute,
  usual: BuiltRival,
  amount: NonNullable<BuiltRival["setup"]["amount"]>,
): Promise<Rivals | undefined> {
  const [{ changes = [] } = {}, few] = [usual.rival, FEW_TIMES * amount.from];
  const isRisky = amount.to > few && mayInsertEachUnit(changes, amount.from);
  if (isRisky && !(await withAmount(route, usual, { ...amount, to: few }))) return undefined;
  const built = await buildRival(route, { ...usual.setup, amount });
  const { rival, problem } = built;
  const isUsual = rival && !problem && rival.changes.length < changes.length + FEW_TIMES - 1;
  return isUsual ? joinRival(route, built, rival) : undefined;
}

async function headroomOf({ baselines }: JourneyRoute, rivals: Rivals | undefined): Promise<Headroom> {
  if (rivals === undefined) return "none";
  const { anchor, rival, start } = rivals;
  const { play, trial } = await baselines.of([anchor, rival], start);
  if (play.open.length === 0) return "both";
  const isRefused = trial.end.responses[1]?.reading === "refusal" && !play.hasMetRateLimit;
  return isRefused && hasWorked(await baselines.of([anchor], start)) ? "one" : "none";
}
