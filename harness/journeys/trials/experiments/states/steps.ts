/**
 * The variants of a request that the search of states sends, such as "pay with a huge amount".
 * Snapshot files store these words, so they must never change.
 */
import { onceFor } from "../../../../core/once-for.ts";
import { AGES } from "../../../record/jobs/passed-time.ts";
import type { ObjectAction, ObjectKind } from "./object-kinds.ts";

const WAYS = {
  plain: "",
  whole: " with all of ",
  above: " with more than ",
  short: " with too little ",
  huge: " with a huge amount",
  large: " with a large amount",
  other: " by another customer",
  refilled: " after a new setup",
} as const;

/** The suffix for the name of a request that is repeated until it has no more effect. */
export const TO_LIMIT = " up to its limit";

/**
 * Part of a name such as "buy with more room up to its limit".
 * It means that the stock or balance was refilled, so that some other limit stopped the request.
 */
export const MORE_ROOM = " with more room";
/** The suffix for a refusal in the snapshot that was tested with the object's current version. */
export const FRESH = " with a fresh version";

/** Variants of a request that occur only in saved failures, and never in the snapshot. */
const VARIANTS = {
  " with little room": { headroom: "little" },
  " with the last room": { headroom: "last" },
  " with the recorded version": { isStale: true },
  " times ten": { factor: 10 },
} as const;

export interface Step {
  readonly name: string;
  readonly action: ObjectAction;
  readonly way: keyof typeof WAYS;
  /**
   * A column, such as `orders.total`. If `way` is `whole` or `above`, the request sends this column's value, or more.
   * If `way` is `short`, this column is the stock or balance that is set too low for the request.
   */
  readonly site: string;
  readonly headroom?: "little" | "last";
  readonly isStale?: true;
  readonly factor?: number;
}

/** The actions that only let time pass, such as "a wait of an hour". */
export const waitsOf = onceFor(({ first }: ObjectKind): readonly ObjectAction[] =>
  AGES.map((age) => {
    const name = `a wait of ${age.words}`;
    return { ...first, name, age, peers: [], request: { ...first.request, route: name } };
  }),
);

export function stepOf(action: ObjectAction, way: Step["way"] = "plain", site = ""): Step {
  return { name: action.name + WAYS[way] + site, action, way, site };
}

export function variantOf(step: Step, suffix: keyof typeof VARIANTS): Step {
  return { ...step, ...VARIANTS[suffix], name: step.name + suffix };
}

/** Parses a name from the snapshot, such as "pay with a huge amount". Undefined if the test no longer sends `pay`. */
export function stepNamed(kind: ObjectKind, saved: string): Step | undefined {
  const name = saved.replace(TO_LIMIT, "").replace(MORE_ROOM, "").replace(FRESH, "");
  const suffix = (Object.keys(VARIANTS) as (keyof typeof VARIANTS)[]).find((one) => name.endsWith(one));
  const base = suffix && stepNamed(kind, name.slice(0, -suffix.length));
  if (suffix) return base && variantOf(base, suffix);
  return [...kind.actions, ...waitsOf(kind)]
    .flatMap((action) =>
      (Object.keys(WAYS) as Step["way"][]).map((way) =>
        stepOf(action, way, WAYS[way].endsWith(" ") ? name.slice((action.name + WAYS[way]).length) : ""),
      ),
    )
    .find((step) => step.name === name);
}

/** Whether a variant of a request only tests a limit. The search does not continue from the state after it. */
export function isProbe({ way }: Step): boolean {
  return way === "above" || way === "huge" || way === "short";
}
