/** Describes the calls of one operation to one route of a dependency. */
import type { ExcerptRoute } from "../../../failures/excerpt.ts";
import { counted } from "../../counted.ts";
import { timesOf } from "../nouns.ts";

export function callHeadline({ finding, noun, dependency, effects }: ExcerptRoute, thing: string): string {
  if (finding === "shared-key") return `Two operations used one key at ${dependency}`;
  if (finding === "changed-key") return `A retry called ${dependency} with another key`;
  if (finding === "changed-payload") return `A retry called ${dependency} with other parameters`;
  if (noun === "charge") return `One ${thing === "charge" ? "payment" : thing} was charged ${timesOf(effects)}`;
  if (noun === "call") return `One ${thing} called ${dependency} ${timesOf(effects)}`;
  if (noun === thing) return `One ${thing} was made ${timesOf(effects)} at ${dependency}`;
  return `One ${thing} ${noun === "mail" ? "sent" : "made"} ${counted(effects, noun)}`;
}

/** The closing sentence about the calls. Null means that the violation's message is used. */
export function callEnding({ finding, dependency, route, effects, allowed }: ExcerptRoute): string | null {
  return finding === "twice"
    ? `${dependency} executed ${route} ${timesOf(effects)}, instead of ${allowed === 1 ? "once" : timesOf(allowed)}`
    : null;
}
