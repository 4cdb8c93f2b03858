/**
 * Finds the steps that an operation needs: those that give it a value, and those without which it is refused, such as a
 * deposit before a transfer. Each try uses new users and objects, so that earlier requests do not affect it.
 */

import type { Reply } from "../../http/actions/offers.ts";
import { isAboutAccount, isWrite, lineOf } from "../../http/actions/request/routes.ts";
import { ranked } from "../../http/samples/sample.ts";
import { hasWorked, type Player } from "../../journeys/recordings/linking/player.ts";
import type { Linked, Step } from "../../journeys/recordings/linking/step.ts";
import { type Texts, variantsOf, withTexts } from "../../journeys/recordings/linking/unique-values.ts";
import { parentsOf, type Roles } from "./roles.ts";

export interface Chain {
  /** The required steps, in the order in which they were replayed. */
  readonly steps: readonly Step[];
  /** The chain has a step that gives no value, or a step that adds funds. */
  readonly isPrepared: boolean;
}

/** The most earlier writes to consider as setup for one operation. Each costs up to two tries of the whole chain. */
const PREPARING_MAX = 12;

/** `deposits` maps each step that spends shared funds to the step that adds them. */
export async function chainOf(
  operation: Step,
  roles: Roles,
  deposits: ReadonlyMap<Step, Step>,
  player: Player,
): Promise<Chain> {
  const withAll = (more: readonly Step[]): readonly Step[] => {
    const steps = neededBy([operation, ...more], roles, more);
    const all = [...steps, ...[operation, ...steps].flatMap((one) => deposits.get(one) ?? [])];
    return neededBy(all, roles, all);
  };
  const needed = withAll([]);
  const plain = {
    steps: needed,
    isPrepared: needed.some((one) => [...deposits.values()].includes(one) || roles.get(one)?.funded),
  };
  const isEnough = (more: readonly Step[]): Promise<boolean> => works([...withAll(more), operation], roles, player);
  if (await isEnough([])) return plain;
  const all = [...roles.keys()];
  const earlier = all
    .slice(0, all.indexOf(operation))
    .filter((one) => isWrite(one.request) && !needed.includes(one) && !isAboutAccount(one.request));
  const strangersOf = (one: Step): number => withAll([one]).length - needed.length;
  const near = ranked(
    earlier.toReversed(),
    (one) => strangersOf(one) + Number(lineOf(one.request) === lineOf(operation.request)),
  ).slice(0, PREPARING_MAX);
  for (const one of near) if (await isEnough([one])) return { steps: withAll([one]), isPrepared: true };
  if (near.length < 2 || !(await isEnough(near))) return plain;
  let kept = near;
  for (const one of near.toReversed()) {
    const others = kept.filter((other) => other !== one);
    if (await isEnough(others)) kept = others;
  }
  return { steps: withAll(kept), isPrepared: true };
}

/** Returns all steps that `requests` depend on, directly or indirectly, plus the steps in `more`. */
export function neededBy(requests: readonly Linked[], roles: Roles, more: readonly Step[] = []): readonly Step[] {
  const needed = new Set([...more, ...requests.flatMap((one) => parentsOf(one, roles))]);
  for (const step of needed) for (const parent of parentsOf(step, roles)) needed.add(parent);
  return [...roles.keys()].filter((one) => needed.has(one));
}

export function marksIn(steps: readonly Step[], roles: Roles): Texts {
  return new Map(steps.flatMap((one) => [...(roles.get(one)?.marks ?? [])]));
}

async function works(steps: readonly Step[], roles: Roles, player: Player): Promise<boolean> {
  const variants = variantsOf(steps.flatMap((one) => roles.get(one)?.unique ?? []));
  const texts = new Map([...variants, ...marksIn(steps.slice(0, -1), roles)]);
  const replies = new Map<Step, Reply>();
  const marker = player.marker();
  for (const step of steps) {
    const reply = await player.send({ request: withTexts(step.request, texts), links: step.links }, replies, marker);
    if (hasWorked(step.request, reply, step.reply)) replies.set(step, reply);
    // A shared step may be refused, because its object still exists from the replay.
    else if (!roles.get(step)?.isShared || step === steps.at(-1)) return false;
  }
  return true;
}
