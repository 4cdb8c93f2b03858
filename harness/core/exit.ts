/** Exit codes. */

export const exitCodes = {
  pass: 0,
  violated: 1,
  usage: 2,
  inconclusive: 3,
  /** No invariant was violated, but a threshold was missed. */
  missed: 4,
  harness: 5,
  interrupted: 130,
} as const;

/** `missed` is the result of a bench that missed a threshold. */
const BY_RESULT = {
  pass: exitCodes.pass,
  fail: exitCodes.violated,
  inconclusive: exitCodes.inconclusive,
  skip: exitCodes.inconclusive,
  missed: exitCodes.missed,
};

export function exitCodeOf(result: keyof typeof BY_RESULT): number {
  return BY_RESULT[result];
}
