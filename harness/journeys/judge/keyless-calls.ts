/** The conditions of the policy for a call to a provider that takes no keys. */
import type { StateDifference } from "../../model/run/state-changes.ts";
import { moneyIn } from "./roles/calls.ts";
import { mayBeLostOrRepeated } from "./signs.ts";
import type { Comparison } from "./violation.ts";

type DifferenceContext = Comparison & { readonly difference: StateDifference };

/** No check is atomic with the call, so the paused owner makes it after its successor has. Each pause explains one. */
export function isCallOfPausedOwner({ group, trial, difference, differences }: DifferenceContext): boolean {
  const { place } = difference.change;
  if (difference.side !== "extra" || group.facts.keylessCalls?.[place] === undefined) return false;
  const extra = differences.filter(({ side, change }) => side === "extra" && change.place === place);
  return extra.length <= (trial.end.callsAfterPause ?? []).filter((site) => site === place).length;
}

/** `ignoresKeys` alone permits no second charge. */
export function isSecondCharge(context: DifferenceContext): boolean {
  const { group, difference, clean } = context;
  const isSecond =
    difference.side === "extra" && clean.end.changes.some(({ place }) => place === difference.change.place);
  return isSecond && isTolerated(context) && !isAnswered(context) && moneyIn(group, difference) === "moved";
}

/** `atMostOnce` answers for a call that only names an amount, such as a receipt. */
export function mayMoveMoney(context: DifferenceContext): boolean {
  const money = isTolerated(context) ? moneyIn(context.group, context.difference) : undefined;
  return money === "moved" || (money === "named" && !isAnswered(context));
}

/** The file lets a fault repeat or lose it. An older history gave such a trial no second play, so it keeps its note. */
function isTolerated(context: DifferenceContext): boolean {
  const { change, side } = context.difference;
  const isKeyless = context.group.facts.keylessCalls?.[change.place] !== undefined;
  return isKeyless && mayBeLostOrRepeated(context) === (side === "extra" ? "repeat" : "lose");
}

function isAnswered({ group, difference }: DifferenceContext): boolean {
  return group.facts.keylessCalls?.[difference.change.place]?.atMostOnce !== undefined;
}
