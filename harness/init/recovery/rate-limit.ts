/** Reports the service's rate limit during `init`, and finds the variables that may raise it. */

import { escaped } from "../../core/escaped.ts";
import { Failure } from "../../core/fail.ts";
import { RateLimit } from "../../http/rate-limit.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { upperName } from "../project/settings/env-values.ts";
import { limiterOff, raisedLimit } from "../project/settings/limit-variables.ts";
import { readVariables } from "../project/settings/read-variables.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Ready } from "../proposal/ready.ts";
import { causesOf, changed, type Lead } from "./lead.ts";

/**
 * The failure of a test that got a 429 response. `ready` is set if `init` had first searched for a health check,
 * because the requests of that search may have used up the rate limit.
 */
export class LimitedTest extends Failure {
  readonly ready: Ready | undefined;

  constructor(cause: Failure, ready: Ready | undefined, files: ProjectFiles) {
    const names = escaped(rateLimitVariables(files).join(", "));
    super(cause.code, `${cause.message}\n  Raise the service's rate limit for tests${names && `: see ${names}`}`, {
      cause,
    });
    this.ready = ready;
  }
}

/**
 * Proposes how to try again after the test got a 429: skip the search for a health check, and set the variables that
 * raise the service's rate limit.
 */
export function rateLimitLeads(failure: Failure, given: Given, files: ProjectFiles): readonly Lead[] {
  const limited = causesOf(failure).find((one) => one instanceof LimitedTest);
  if (limited === undefined) return [];
  const start = mapIn(given.place, ["start"]);
  const env = mapIn(start, ["env"]);
  const lifted = readVariables(files).flatMap(({ name, fallback = "" }) => {
    const value = raisedLimit(name, fallback) ?? limiterOff(name, fallback);
    return value === undefined || name in env ? [] : [[name, value] as const];
  });
  const titles = [...lifted.map((pair) => pair.join("=")), ...(limited.ready ? ["no search for a health check"] : [])];
  const next = { ...start, ...limited.ready, env: { ...env, ...Object.fromEntries(lifted) } };
  const changes = titles.length === 0 ? [] : [changed(given, titles.join(", "), next, "a run sends many requests")];
  return [{ subject: "rate limit", why: "the test met a rate limit", changes }];
}

/** Creates the rate-limit state for one start of the service. */
export function rateLimitOf(files: ProjectFiles): RateLimit {
  return new RateLimit((line) => process.stderr.write(`${line}\n`), rateLimitVariables(files));
}

export function rateLimitVariables(files: ProjectFiles): string[] {
  const names = readVariables(files)
    .map(({ name }) => name)
    .filter((name) => /RATE_?LIMIT|THROTTL|MAX_REQUESTS|REQUESTS_PER/.test(upperName(name)));
  return [...new Set(names)];
}
