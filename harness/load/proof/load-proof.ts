/**
 * Runs the same self-check as `run`: adds a duplicate and a missing write at each place of one window, and checks that
 * they are detected.
 */
import { proofBy } from "../../model/judging/self-check.ts";
import { type Findings, NO_FINDINGS, omission, together } from "../judging/findings.ts";
import type { JudgedWindow } from "../judging/judged-window.ts";
import { slackText } from "../watching/place-findings.ts";
import { type Balances, LoadPlanter } from "./load-planter.ts";
import { EXCERPT_KEYS_MAX, excerptOf } from "./window-excerpt.ts";

/** `windows` are the windows that are still on disk, oldest first. */
export async function withLoadProof(
  findings: Findings,
  windows: readonly JudgedWindow[],
  balances: Balances,
): Promise<Findings> {
  // Picks the earliest window that is large enough, because it has seen the least overload.
  const sizeOf = ({ verdict }: JudgedWindow): number => Math.min(verdict?.operations ?? 0, 2 * EXCERPT_KEYS_MAX);
  const [window] = windows.filter(sizeOf).toSorted((one, other) => sizeOf(other) - sizeOf(one));
  if (window === undefined) return findings;
  const excerpt = await excerptOf(window.path);
  const { proof, unproved } = proofBy(new LoadPlanter(excerpt, balances), excerpt);
  const { conservation } = balances;
  const shares = conservation.places.map((id) => conservation.shareAt(id));
  const remarks = unproved.map((question): Findings => {
    const share = shares.find(
      ({ id, name, must, may }) =>
        name === question.name && may > must && (must > 0 || conservation.total("usual", [id]) > 0),
    );
    if (share === undefined) {
      const { harms, choices } = question;
      return { ...NO_FINDINGS, weakEvidence: [{ ...question, harms: [...harms], choices: [...choices] }] };
    }
    // Asks no question, because no setting in the target file would help.
    const isSaid = findings.inexact?.includes(share.id);
    return isSaid ? NO_FINDINGS : omission(`${question.message}, because ${slackText(share)}`);
  });
  return { ...findings, ...remarks.reduce(together, findings), ...(proof.length > 0 && { proof: [...proof] }) };
}
