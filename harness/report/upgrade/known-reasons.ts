/**
 * The accepted reasons for an inconclusive run are sentences, and releases have reworded some. A stored history can
 * have the old words too, so both sides of a comparison are converted.
 */

export function reasonIdentity(reason: string): string {
  const [, undecided] =
    /^(?:it is undecided|Idemproof cannot tell) whether writes to (.+) are effects:/.exec(reason) ?? [];
  if (undecided !== undefined) return `undecided ${undecided}`;
  return /^every operation (was answered alike|got the same response)/.test(reason)
    ? "equal responses"
    : reason.replaceAll("clean play", "baseline");
}
