/** Explains why a run of a suite gave no request to replay. */
import { counted } from "../../../core/counted.ts";
import { Failure, messageOf } from "../../../core/fail.ts";
import type { RouteGap } from "../../../model/run/route-facts.ts";
import { redacted, secretsOf } from "../../../model/target/secrets.ts";
import type { Target } from "../../../model/target/target.ts";
import { withBlocks } from "../../../service/sandbox/blocks.ts";
import type { SuiteEnd } from "./suite-process.ts";

const ROUTES_MAX = 3;
const ADVICE_TO_ALLOW = /\n.*sandbox: \{ allow: .*/g;

/** The service has started, but the suite gave no request. `log` has only the first error of the suite. */
export class SuiteFailure extends Failure {}

/** The hooks saw no request, so the command may be a test that needs the running service. */
export class NoRequests extends SuiteFailure {}

export async function failureOf(
  subject: string,
  ran: SuiteEnd,
  requests: number,
  gaps: readonly RouteGap[],
  target: Target,
): Promise<Failure> {
  const lines = [
    `${subject} ${problemOf(requests, ran)}`,
    ...gaps.slice(0, ROUTES_MAX).map(({ route, reason }) => `${route}: ${reason}`),
    ...(ran.firstError === "" ? [] : ["its first error:", ...ran.firstError.split("\n").map((line) => `  ${line}`)]),
    `its whole output: ${ran.log}`,
  ];
  const facts = { service: { at: "step" as const }, log: ran.firstError };
  const blocked = await withBlocks(
    new Failure("not-ready", redacted(lines.join("\n  "), secretsOf(target.file)), facts),
    target,
  );
  // A suite that may reach the user's database would reset it.
  const message = messageOf(blocked).replace(ADVICE_TO_ALLOW, "");
  return new (requests === 0 ? NoRequests : SuiteFailure)("not-ready", message, facts);
}

function problemOf(requests: number, { hasPassed, end }: SuiteEnd): string {
  if (requests > 0) return `sent ${counted(requests, "request")}, and no writing request got a success. It ${end}`;
  if (!hasPassed) return `${end} before its first request`;
  return "sent no request with the test client of Django, Flask, or Starlette, with supertest, or with fastify.inject";
}
