/** Uses a short run on a fresh service to find operations that worked only because of earlier requests from `init`. */

import { Failure, gotServerError } from "../../core/fail.ts";
import { leftOutNote } from "../proposal/left-out.ts";
import type { Proposal } from "../proposal/proposal.ts";
import type { ShortRun } from "./run.ts";

/**
 * Drops each operation whose plain request is refused, as long as another operation remains. `named` lists the routes
 * that the user asked for, which are never dropped. `sent` counts the requests of earlier runs.
 */
export async function runnable(
  drafted: Proposal,
  named: readonly string[],
  run: (proposal: Proposal, sent: number) => Promise<ShortRun>,
  sent = 0,
): Promise<{ readonly drafted: Proposal; readonly ran: ShortRun }> {
  const last = await run(drafted, sent);
  const ran = { ...last, requests: sent + last.requests };
  const { endpoint, shown } = refusalIn(ran)?.refusal ?? {};
  const operation = drafted.operations.find(({ name, line }) => name === endpoint && !named.includes(line));
  if (operation === undefined || drafted.operations.length === 1) return { drafted, ran };
  const { line, name, sample } = operation;
  const why = `it worked at first, but after a fresh start it got ${shown}. If it needs other data, create that in \`start.seed\` or a \`setup\``;
  const others = {
    ...drafted,
    operations: drafted.operations.filter((one) => one !== operation),
    findings: drafted.findings.filter((one) => one.line !== line),
    leftOut: [...drafted.leftOut, { line, why, draft: { name, sample } }],
    notes: [...drafted.notes, leftOutNote({ line, why })],
  };
  return runnable(others, named, run, ran.requests);
}

/** The failure of a plain request, a login, or a `setup` step that would end every run of the file. */
export function refusalIn(ran: ShortRun | null): Failure | undefined {
  if (!(ran?.judgement instanceof Failure)) return undefined;
  const { isOfSetup, refusal } = ran.judgement;
  return isOfSetup || (refusal?.endpoint !== undefined && refusal.status > 0) ? ran.judgement : undefined;
}

/** A server error gets different advice, because it does not show that an earlier request is missing. */
export function adviceFor(refusal: Failure): string {
  const seen = "It worked while init tried the operations, and failed after a fresh start.";
  return gotServerError(refusal)
    ? `${seen} Look for the cause in the service, such as a timeout that is too short or data that it lacks`
    : `${seen} If it needs an earlier request, add that to the user's \`setup\`. If another operation spoils it, remove that one`;
}
