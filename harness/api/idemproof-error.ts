/**
 * A call of the API ended without a verdict. A target that violates its contract does not cause this error: the report
 * shows the violation.
 */
export class IdemproofError extends Error {
  /**
   * - `usage`: an argument, an option, or a file is wrong.
   * - `not-ready`: the target or a server that it needs does not start or does not respond.
   * - `unavailable`: this machine or this target lacks something that the call needs.
   * - `target-lost`: a server that was running has gone.
   * - `internal`: a bug of Idemproof, or its process was killed.
   */
  readonly code: "usage" | "not-ready" | "unavailable" | "target-lost" | "internal";

  constructor(code: IdemproofError["code"], message: string) {
    super(message);
    this.name = "IdemproofError";
    this.code = code;
  }
}
