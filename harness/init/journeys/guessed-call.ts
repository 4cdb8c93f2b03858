/**
 * Explains a test that failed after the service called a mock. The likely cause is the mock's response, which `init`
 * guessed.
 */

import type { TargetFile } from "../../model/target/target.ts";
import { adviceOnResponses } from "../../service/mocks/poor-responses.ts";
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { FailedTest } from "./test-run.ts";

/**
 * Adds advice about the mock's response to the first line of a `FailedTest`, because the draft keeps that line. Returns
 * other errors unchanged.
 */
export function withGuessedCall(
  error: unknown,
  { dependencies = {} }: TargetFile,
  calls: readonly SeenCall[],
  files: ProjectFiles,
): unknown {
  if (!(error instanceof FailedTest)) return error;
  const { requests, problem, output, logged } = error;
  const advice = adviceOnResponses({
    dependencies,
    calls,
    requests: requests.map(({ request, reply, atMs = Infinity }) => ({
      method: request.method,
      status: reply?.status,
      atMs: atMs - performance.timeOrigin,
    })),
    sources: () => files.sources,
  });
  return advice === undefined ? error : new FailedTest(problem, output, requests, logged, advice);
}
