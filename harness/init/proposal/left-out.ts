/** Says why each operation that `init` listed is not a part of the file. */
import { Failure } from "../../core/fail.ts";
import type { Candidate } from "../../detect/sample.ts";
import type { LeftOut } from "./proposal.ts";

/** No operation works. */
export class NoneAccepted extends Failure {
  /** Each begins with the line of its candidate. */
  readonly problems: readonly string[];

  constructor(message: string, problems: readonly string[]) {
    super("not-ready", message);
    this.problems = problems;
  }
}

/** Those of the failure, or of the one that has caused it. */
export function problemsOf(error: unknown): readonly string[] {
  if (error instanceof NoneAccepted) return error.problems;
  return error instanceof Error ? problemsOf(error.cause) : [];
}

/** `reasons`: each begins with the line of its candidate. `otherwise`: for a candidate without one. */
export function leftOutOf(
  candidates: readonly Candidate[],
  reasons: readonly string[],
  otherwise: string,
): readonly LeftOut[] {
  return candidates.map(({ line, name, samples: [sample] }) => {
    const reason = reasons.find((one) => one.startsWith(`${line}: `) || one.startsWith(`${line} `));
    return { line, why: reason?.slice(line.length).replace(/^:? /, "") ?? otherwise, draft: { name, sample } };
  });
}
