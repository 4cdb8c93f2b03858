/** The ways in which the search takes an action. The snapshot stores these words, so they must never change. */
import type { ObjectAction, ObjectKind } from "./object-kinds.ts";

const WAYS = {
  plain: "",
  whole: " with all of ",
  above: " with more than ",
  huge: " with a huge amount",
  large: " with a large amount",
  other: " by another customer",
  refilled: " after a new setup",
} as const;

/** Follows the name of a step that is repeated for as long as it books. */
export const TO_LIMIT = " up to its limit";

export interface Step {
  readonly name: string;
  readonly action: ObjectAction;
  readonly way: keyof typeof WAYS;
  /** For `whole` and `above`: the column whose value gives the amount. */
  readonly site: string;
}

export function stepOf(action: ObjectAction, way: Step["way"] = "plain", site = ""): Step {
  return { name: action.name + WAYS[way] + site, action, way, site };
}

/** Undefined if the test no longer takes that action. */
export function stepNamed({ actions }: ObjectKind, name: string): Step | undefined {
  return actions
    .flatMap((action) =>
      (Object.keys(WAYS) as Step["way"][]).map((way) =>
        stepOf(action, way, WAYS[way].endsWith(" ") ? name.slice((action.name + WAYS[way]).length) : ""),
      ),
    )
    .find((step) => step.name === name);
}

/** Such a step only tests a limit. The search does not go on from its result. */
export function isProbe({ way }: Step): boolean {
  return way === "above" || way === "huge";
}
