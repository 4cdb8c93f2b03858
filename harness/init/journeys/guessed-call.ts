/** A test that fails right after a call to a mock probably fails on the response that `init` has guessed. */
import { isDeepStrictEqual } from "node:util";
import type { SeenCall } from "../../environment/dependencies/seen-call.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { GUESSED_BODY } from "../project/dependencies.ts";
import type { Given } from "../proposal/proposal.ts";
import { FailedTest } from "./test-run.ts";

type Call = Pick<SeenCall, "dependency" | "route" | "result" | "at">;

/** Adds the call and the key to edit to the first line, which the draft keeps. Any other error stays as it is. */
export function withGuessedCall(error: unknown, given: Given, calls: readonly Call[]): unknown {
  if (!(error instanceof FailedTest)) return error;
  const { requests, problem, log = "" } = error;
  // A test may go on after a server error, and it may read before it notices that a write has failed.
  const suspect =
    requests.findLast(({ reply }) => (reply?.status ?? 0) >= 500) ??
    requests.findLast(({ request }) => request.method !== "GET") ??
    requests.at(-1);
  const since = (suspect?.atMs ?? Infinity) - performance.timeOrigin;
  const call = calls.find((one) => one.at >= since && gotGuess(one, given));
  if (call === undefined) return error;
  const { route, dependency } = call;
  const advice = `The service had called ${route} at ${dependency}, whose response is a guess: write the real one into dependencies.${dependency}.respond`;
  return new FailedTest(problem, log, requests, advice);
}

/** A draft that comes back without an edit still has the guess. */
function gotGuess({ dependency, route, result }: Call, { place }: Given): boolean {
  const respond = mapIn(place, ["dependencies", dependency, "respond"]);
  return result !== "undeclared" && isDeepStrictEqual(respond[route] ?? respond["POST /*"], { body: GUESSED_BODY });
}
