/** The user's choice to judge only responses. Without it, a run that sees no effect of an operation cannot pass. */

import type { Target } from "./target.ts";

export function needsEffects({ file, remote }: Pick<Target, "file" | "remote">): boolean {
  return file.tables?.undecided !== "warn" && !remote?.isResponsesOnly;
}

/** Names the flag or the line that makes this choice. `isDirect` is true for `--url`. */
export function responsesOnlyAdvice(isDirect = false): string {
  return `to judge only responses, ${isDirect ? "add --responses-only" : "write `tables.undecided: warn`"}`;
}

/** Names both ways out of a run that watched nothing. `toWatch` is the way for a target file. */
export function blindAdvice(isDirect = false, toWatch = TO_WATCH): string {
  const way = isDirect ? "add --effects 'GET <the list of the objects>'" : toWatch;
  return `${way}; or, ${responsesOnlyAdvice(isDirect)}`;
}

const TO_WATCH = "let Idemproof start the database, name it in `tables.on`, or add `effects`";
