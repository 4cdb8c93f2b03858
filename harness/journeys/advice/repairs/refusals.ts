/** Suggests fixes for how a request is refused, and for what it leaves behind. */

import { isRaceForLimit } from "../../../model/run/trial-plan.ts";
import { UNIQUE_VIOLATION } from "../../../model/text/sql.ts";
import { isAt, isLasting, isWrite, note, rowsOf } from "../../../report/trace/timeline.ts";
import { quoted, type Repair, type Seen } from "./seen.ts";

/** Detects a request that commits a write, and is then refused by a check of a limit. */
export function leftByRefusal({ trial, last, route }: Seen): Repair | undefined {
  const [kept, ...later] = last.filter((one) => isLasting(one) && isAt(one, route.places));
  const isRefused = trial.end.responses.at(-1)?.reading === "refusal" && new Set(trial.sent).size > 1;
  if (!isRefused || kept === undefined) return undefined;
  const check = last.findLast((one) => one.step.at > kept.step.at && isWrite(one) && rowsOf(one.step) === 0);
  const isClaim = kept.step.hasKey && kept.step.text.startsWith("insert") && later.length === 0;
  const refusal = check ? `${quoted(check)} then changes no row, and the request is refused` : "The request is refused";
  return {
    about: (kept.step.source ? kept : (check ?? kept)).step,
    facts: [`${quoted(kept)} is committed. ${refusal}, but that write stays.`],
    notes: [note(kept.step, () => "the refusal does not take this back")],
    ...(isClaim
      ? {
          id: "end-refused-claim",
          title: "free the key of a refused request, or store its refusal",
          text: `Before you send the refusal, delete the unfinished row in ${kept.step.writes[0]}, or complete it with that refusal. Otherwise a retry may find the key in progress.`,
        }
      : {
          id: "commit-writes-together",
          title: "let a refusal roll back the earlier writes",
          text: "Make this write and the check in one transaction, and roll that back when the check refuses the request.",
        }),
  };
}

/** Detects a limit that holds, but whose refusal reaches the client as a server error. */
export function refusalAsError({ trial: { plan, sent }, violation, wrong, last }: Seen): Repair | undefined {
  const isAtLimit = plan !== undefined && isRaceForLimit(plan) && new Set(sent).size > 1;
  if (!isAtLimit || violation.kind !== "server-error" || wrong.length > 0) return undefined;
  const refused = last.find(({ step }) => step.hasFailed);
  const end = refused ?? last.findLast(({ step }) => step.kind === "read" || step.kind === "write");
  return {
    id: "refuse-with-client-error",
    about: end?.step,
    title: "refuse the request with a 4xx status",
    text: `Catch ${refused ? "the error of this statement" : "the error that follows this statement"}, and respond with 409 or 422. A client retries after a 5xx, so its request may take effect much later.`,
    facts: ["The request beyond the limit has no effect, and gets a server error although no fault was injected."],
  };
}

/** Detects a repeat that only a unique constraint stops, and whose error reaches the client as a server error. */
export function uncaughtConflict({ violation, last }: Seen): Repair | undefined {
  const refused = last.findLast(({ step }) => UNIQUE_VIOLATION.test(step.result));
  if (refused === undefined || violation.kind !== "server-error") return undefined;
  return {
    id: "replay-first-response",
    about: refused.step,
    title: "give a retry the first result, and not the error of the unique constraint",
    text: "Catch the unique violation, and read the row that the first request has stored. Return it if the payload is the same, and 409 or 422 if not.",
    facts: [`A unique constraint refuses ${quoted(refused)}, and the retry gets a server error.`],
  };
}
