/** The repair for a write to Redis or to a file that does not follow the transaction of the database. */
import { isPattern } from "../../../model/run/writes.ts";
import { hasUnknownOutcome } from "../attempts.ts";
import { effectsFact } from "../executions.ts";
import type { Repair } from "../repair.ts";
import { talliesOf } from "../tallies.ts";
import { retryFact } from "./interruptions.ts";

export const guardInOwnStore: Repair = {
  id: "guard-in-own-store",
  title: "make the write outside the database safe to repeat, and repeat it with every retry",
  code: "commit; then in one script: if SET done:<id> 1 NX then INCRBY …",
  text: "A transaction of the database does not include Redis or a file. Commit first. Then let every attempt, also a replay, make that write unless its own store shows that it was made: by a marker that the same script sets, or by a file name or an offset that follows from the row.",
  requires:
    "a request got a 5xx or no response, its retry got a success, the database has one effect, and Redis or a file has two or none",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { violation, first, successes, effects, history } = incident;
    const [retry] = successes;
    if (retry === undefined || !hasUnknownOutcome(first) || effects?.length !== 1) return null;
    const tallies = talliesOf(history, first);
    const wrong = tallies.filter(({ isProof, least, most }) => isProof && (least > 1 || most === 0));
    const isMainOutside = tallies.some(({ site, isMain }) => isMain && isPattern(site));
    if (isMainOutside || wrong.length === 0 || !wrong.every(({ site, isLate }) => isPattern(site) && !isLate))
      return null;
    const attempts = [first, retry] as const;
    return { facts: [retryFact(attempts), effectsFact(incident), `${violation.message}.`], attempts };
  },
};
