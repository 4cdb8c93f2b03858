/** Judges the promises of a key that the sums of a journey cannot show. */

import { spanText } from "../../core/span-text.ts";
import { weighed } from "../../model/judging/harm.ts";
import type { Invariant } from "../../model/run/invariant.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";
import { describe } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { distinctKeysStayDistinct } from "../../operations/judge/invariants/distinct-keys-stay-distinct.ts";
import { everyKeyResolves } from "../../operations/judge/invariants/every-key-resolves.ts";
import { noReplayAcrossMismatch } from "../../operations/judge/invariants/no-replay-across-mismatch.ts";
import { type Findings, NO_FINDINGS, NO_REQUESTS } from "../judging/findings.ts";
import type { LoadViolation } from "../report/load-report.ts";
import { lockGaps, lockLimitOf, stuckText } from "../traffic/last-retries.ts";
import { decidesOutcome } from "./field-control.ts";
import { routesOf } from "./journey.ts";
import type { Sighting, Sign } from "./key-evidence.ts";
import type { ReadyJourneys } from "./ready-journeys.ts";
import { statusOf } from "./user.ts";

interface Broken {
  readonly invariant: Invariant;
  readonly kind: ViolationKind;
  readonly found: string;
  readonly expected: string;
}

/** Call this after the last reading of the sums, because it may play further users. */
export async function keyFindings(ready: ReadyJourneys, sightings: readonly Sighting[]): Promise<Findings> {
  const { target, secrets, now } = ready.stage;
  const all = (sign: Sign) => sightings.filter((one) => one.sign === sign);
  const routes = (own: readonly Sighting[]): string => routesOf(own.map(({ step }) => step)).join(" and ");
  const violationOf = (own: readonly Sighting[], broken: Broken): readonly LoadViolation[] =>
    own.slice(0, 1).map(({ key, outcome }) => ({
      ...NO_REQUESTS,
      ...weighed(broken.kind, { retriesFail: statusOf({ outcome }) >= 500 }),
      invariant: broken.invariant.id,
      statement: broken.invariant.statement,
      count: own.reduce((sum, { count }) => sum + count, 0),
      atMs: now() / 1000,
      message: redacted(
        `at ${routes(own)}, ${broken.found}. One is the key ${key}, which got ${describe(outcome)}`,
        secrets,
      ),
      expected: broken.expected,
      actual: redacted(describe(outcome), secrets),
      key: redacted(key, secrets),
    }));
  const replayed: Sighting[] = [];
  for (const one of all("replayed")) if (await decidesOutcome(ready, one.step, one.field ?? "")) replayed.push(one);
  const [locked, limit] = [all("locked"), lockLimitOf(target.contract, target.file.patienceMs)];
  const keys = locked.reduce((sum, { count }) => sum + count, 0);
  return {
    ...NO_FINDINGS,
    violations: [
      ...violationOf(limit.is === "promised" ? locked : [], {
        invariant: everyKeyResolves,
        kind: "no-final-response",
        found: stuckText(limit, keys),
        expected: `a final response within ${spanText(limit.ms)}`,
      }),
      ...violationOf(replayed, {
        invariant: noReplayAcrossMismatch,
        kind: "foreign-response",
        found: `a used key with another ${[...new Set(replayed.map(({ field }) => field))].join(" or ")} got the first request's success (if that is intended, set \`contract.fingerprint: none\`)`,
        expected: "a refusal",
      }),
      ...violationOf(all("foreign"), {
        invariant: distinctKeysStayDistinct,
        kind: "foreign-response",
        found: "a user got the response to another user's key, with its ids",
        expected: "a response of its own",
      }),
    ],
    gaps: lockGaps(limit, routes(locked), keys),
  };
}
