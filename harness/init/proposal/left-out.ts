/** Explains why an operation that `init` found is left out of the target file. */
import { Failure, type Wording } from "../../core/fail.ts";
import type { Candidate } from "../../http/samples/sample.ts";
import { oneLine } from "../../http/shown-response.ts";
import type { LeftOut } from "./proposal.ts";

export class NoKeySeen extends Failure {
  constructor() {
    super("not-ready", "it declares no key, and was not seen to honour one: name the place of its key");
  }
}

/** Thrown if the service accepts none of the operations. */
export class NoneAccepted extends Failure {
  readonly problems: readonly LeftOut[];

  constructor(
    message: string | Wording,
    problems: readonly LeftOut[],
    facts: ConstructorParameters<typeof Failure>[2],
  ) {
    super("not-ready", message, facts);
    this.problems = problems;
  }
}

/** Prefixes the message with `line`, the route of the failed operation. */
export function withLine(line: string, cause: Failure): Failure {
  return new Failure(cause.code, (guess) => oneLine(`${line}: ${cause.wording(guess)}`), { cause });
}

/** The left-out operations that the error or one of its causes lists. */
export function problemsOf(error: unknown): readonly LeftOut[] {
  if (error instanceof NoneAccepted) return error.problems;
  return error instanceof Error ? problemsOf(error.cause) : [];
}

/** `otherwise` is the reason for a candidate that has none in `reasons`. */
export function leftOutOf(
  candidates: readonly Candidate[],
  reasons: readonly LeftOut[],
  otherwise: string,
): readonly LeftOut[] {
  return candidates.map(({ line, name, samples: [sample] }) => {
    const why = reasons.find((one) => one.line === line)?.why ?? otherwise;
    return { line, why, draft: { name, sample } };
  });
}

export function leftOutNote({ line, why }: LeftOut): string {
  return `left out ${line}: ${why}`;
}
