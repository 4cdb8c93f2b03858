/** The repair for a write outside the main transaction: to Redis, a file, or a second database. */
import { isPattern } from "../../../../model/run/writes.ts";
import { hasUnknownOutcome } from "../attempts.ts";
import type { Repair } from "../repair.ts";
import { talliesOf } from "../tallies.ts";
import { retryFact } from "./interruptions.ts";
import { areInOneDatabase, ownGuardOf, storeOf, wrongSitesOf } from "./stores.ts";

const REPEAT = "Let every attempt, also a replay, make that write unless its own store shows that it was made.";

export const guardInOwnStore: Repair = {
  id: "guard-in-own-store",
  title: "make the write to the other store safe to repeat, and repeat it with every retry",
  code: "commit; then in every attempt: make the other write, unless its store has it",
  text: REPEAT,
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { violation, first, successes, effects, history } = incident;
    const [retry] = successes;
    const tallies = talliesOf(history, first).filter(({ isLate }) => !isLate);
    const [site, ...others] = wrongSitesOf(incident);
    if (retry === undefined || !hasUnknownOutcome(first) || site === undefined) return null;
    const store = storeOf(incident, site);
    const isApart = (one: string): boolean =>
      storeOf(incident, one) !== store && !areInOneDatabase(incident, [one, site]);
    if (others.some(isApart) || !tallies.some((one) => one.site === site)) return null;
    const right = tallies.find((one) => one.source === "table" && one.isProof && one.least === 1 && isApart(one.site));
    // The database that a user-defined query reads is unknown.
    const isQueryRight = history.effects.known && effects?.length === 1 && isPattern(site);
    if (right === undefined && !isQueryRight) return null;
    const attempts = [first, retry] as const;
    return {
      facts: [retryFact(attempts), `${violation.message}.`],
      attempts,
      text: `No transaction spans ${right ? storeOf(incident, right.site) : "the database"} and ${store}. ${REPEAT} ${ownGuardOf(incident, site)}`,
    };
  },
};
