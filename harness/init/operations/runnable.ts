/** An operation may have worked only after other requests of `init`. The short run shows that, at a fresh service. */
import type { Proposal } from "../proposal/proposal.ts";
import type { ShortRun } from "./run.ts";

const SERVER_ERROR = /\bgot 5\d\d\b/;

/**
 * Leaves out each operation whose plain request is refused, as long as another one stays.
 * `named`: the lines of those that the user has asked for. `sent`: the requests of the earlier runs.
 */
export async function runnable(
  drafted: Proposal,
  named: readonly string[],
  run: (proposal: Proposal, sent: number) => Promise<ShortRun>,
  sent = 0,
): Promise<{ readonly drafted: Proposal; readonly ran: ShortRun }> {
  const last = await run(drafted, sent);
  const ran = { ...last, requests: sent + last.requests };
  const [, refused, got] = /^a plain (\S+) by .*? (got \d{3}.*)/.exec(refusalIn(ran) ?? "") ?? [];
  const operation = drafted.operations.find(({ name, line }) => name === refused && !named.includes(line));
  if (operation === undefined || drafted.operations.length === 1) return { drafted, ran };
  const { line, name, sample } = operation;
  const why = `it worked at first, but after a fresh start it ${got}. If it needs other data, create that in \`start.seed\` or a \`setup\``;
  const others = {
    ...drafted,
    operations: drafted.operations.filter((one) => one !== operation),
    findings: drafted.findings.filter((one) => !one.startsWith(`${line}: `)),
    leftOut: [...drafted.leftOut, { line, why, draft: { name, sample } }],
    notes: [...drafted.notes, `left out ${line}: ${why}`],
  };
  return runnable(others, named, run, ran.requests);
}

/** The plain request, the login, or the step of a `setup` at which each run of the file would end. */
export function refusalIn(ran: ShortRun | null): string | undefined {
  const [cause = ""] = typeof ran?.judgement === "string" ? ran.judgement.split("\n") : [];
  return /(?<=^|: )(a plain .* got \d{3}\b|\S*\bsetup\.\S+: |callers\.\S+\.login\b).*/.exec(cause)?.[0];
}

/** A server error does not show that a request lacks an earlier one. */
export function adviceFor(refusal: string): string {
  const seen = "It worked while init tried the operations, and failed after a fresh start.";
  return SERVER_ERROR.test(refusal)
    ? `${seen} Look for the cause in the service, such as a timeout that is too short or data that it lacks`
    : `${seen} If it needs an earlier request, add that to the caller's \`setup\`. If another operation spoils it, remove that one`;
}
