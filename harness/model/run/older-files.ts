/** Normalises reasons whose wording differs between releases, so that `--known` can compare them. */
export function reasonIdentity(reason: string): string {
  const [, undecided] =
    /^(?:it is undecided|Idemproof cannot tell) whether writes to (.+) are effects:/.exec(reason) ?? [];
  if (undecided !== undefined) return `undecided ${undecided}`;
  return /^every operation (was answered alike|got the same response)/.test(reason)
    ? "equal responses"
    : reason.replaceAll("clean play", "baseline");
}
