/** The core promise: however often a client retries, the operation takes effect at most once. */

import { counted } from "../../../core/counted.ts";
import { isTwice, weighed } from "../../../model/judging/harm.ts";
import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import {
  type Invariant,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { hasResponse, isServerError, isSuccess, name, names, withinRetention } from "../../../model/run/responses.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { sameBody } from "../../../model/target/operation.ts";
import { nothingRemembered } from "../evidence/effects/reference-use.ts";
import { isInLastTry } from "../evidence/tries.ts";
import { type Entry, effectOf, ledgerOf } from "../ledger/ledger.ts";
import { severalPayloads } from "../ledger/several-payloads.ts";
import { placeOf, windowText } from "../ledger/words.ts";

type Inconclusive = Extract<Verdict, { result: "inconclusive" }>;

export const atMostOneEffect = {
  id: "at-most-one-effect",
  level: "must",
  statement: "An operation takes effect at most once, however often the client sends it",

  check(history: History) {
    const { effects } = history;
    if (!effects.known && !effects.absent && !effects.atLeast) return withoutGroundTruth(effects);
    const violations: Violation[] = [];
    let [seen, checked] = [0, 0];
    let late: Inconclusive | undefined;
    let unclear: Inconclusive | undefined;
    for (const entry of ledgerOf(history)) {
      const tally = effectOf(entry);
      if (tally === undefined) continue;
      seen += 1;
      if (Number.isFinite(entry.may)) checked += 1;
      if (isTwice(tally, entry)) violations.push(perOperation(history, entry, tally));
      else if (tally.least > entry.use.requests) {
        if (!isExecutedLate(history, entry, tally.least)) unclear ??= retriedTooLate(history, entry, tally.least);
        else if (entry.use.attempts.every((one) => isInLastTry(history, one)))
          late ??= { ...retriedTooLate(history, entry, tally.least), remedy: "run-again" };
      }
    }
    const shown = ledgerOf(history).flatMap(perResult);
    violations.push(...shown);
    checked += shown.length;
    if (seen === 0 && !effects.known && shown.length === 0) return withoutGroundTruth(effects);
    for (const { group, executed, effects: found, harms } of severalPayloads(history)) {
      checked += 1;
      if (harms.includes("twice")) violations.push(perKey(history, group, executed, found));
    }
    if (violations.length === 0 && !effects.known && effects.atLeast) return withoutGroundTruth(effects);
    const open = unclear ?? late;
    if (violations.length === 0 && open !== undefined) return open;
    return verdictOf(checked, violations, nothingRemembered(history, "no operation was sent"));
  },
} as const satisfies Invariant;

function perOperation(history: History, { use: { reference, attempts }, may }: Entry, tally: Tally): Violation {
  const found = tally.least;
  const named = mostRelevant(history, attempts).map(name).join(", ");
  return violation(attempts, {
    ...weighed("extra-effect"),
    count: { noun: "effect", found, due: may },
    message: `${found} effects of ${reference} after ${counted(attempts.length, "attempt")}: ${named}${windowText(tally)}`,
    expected: `at most ${counted(may, "effect")}`,
    actual: `${found} effects in ${placeOf(tally)}`,
  });
}

function perResult(entry: Entry): readonly Violation[] {
  const tallies = entry.tallies.filter((tally) => tally.source === "response" && isTwice(tally, entry));
  return tallies.map(({ least, site, attempts = [], amounts }) => {
    const successes = entry.use.attempts.filter(({ attempt }) => attempts.includes(attempt.id));
    return violation(successes, {
      ...weighed("several-results"),
      message: `${least} different results for the key ${successes[0]?.attempt.key}: ${names(successes)}. They differ in ${site}, which otherwise differs only between operations`,
      expected: amounts?.expected ?? "",
      actual: amounts?.found ?? "",
    });
  });
}

/**
 * Whether a retry after the key expired explains the one extra effect. It does not if that retry got a replayed
 * response. The extra effect may then be a real duplicate, and repeating the scenario cannot rule that out.
 */
function isExecutedLate(history: History, { use }: Entry, found: number): boolean {
  const inTime = new Set(withinRetention(history.contract, { attempts: use.attempts }));
  const bodies = [...inTime].flatMap((one) => (hasResponse(one) && isSuccess(history, one) ? one.outcome.body : []));
  const isNew = (one: Recorded): boolean =>
    !hasResponse(one) || (isSuccess(history, one) && !bodies.some((body) => sameBody(body, one.outcome.body)));
  return found === use.requests + 1 && use.attempts.some((one) => !inTime.has(one) && isNew(one));
}

/**
 * Builds the inconclusive verdict for a retry after the key expired. A second execution is then correct, so the test
 * cannot show whether the service deduplicates.
 */
function retriedTooLate({ contract }: History, { use: { reference, attempts } }: Entry, found: number): Inconclusive {
  const last = attempts.at(-1);
  return {
    result: "inconclusive",
    reason:
      `${found} effects of ${reference}, but ${last === undefined ? "a retry" : name(last)} came after the ` +
      `retention of ${contract.retentionMs} ms, when a second effect is allowed: ` +
      "start the service with a longer retention and set `contract.retentionMs`",
  };
}

function perKey(
  history: History,
  { key, attempts }: KeyGroup,
  references: readonly string[],
  found: number,
): Violation {
  return violation(attempts, {
    ...weighed("several-payloads-executed"),
    markers: references,
    count: { noun: "effect", found, due: 1 },
    message: `${found} effects of ${references.join(" and ")}, which were all sent with the key ${key}: ${mostRelevant(history, attempts).map(name).join(", ")}`,
    expected: "at most 1 effect for the key",
    actual: `${found} effects in the stored data`,
  });
}

const NAMED_MAX = 8;

/**
 * Picks the attempts that most likely took effect: successes, then unknown outcomes, then refusals. Keeps their order.
 */
function mostRelevant(history: History, attempts: readonly Recorded[]): readonly Recorded[] {
  const rankOf = (one: Recorded): number => {
    if (isSuccess(history, one)) return 0;
    return one.outcome.kind !== "responded" || isServerError(one) ? 1 : 2;
  };
  const chosen = new Set([...attempts].sort((one, other) => rankOf(one) - rankOf(other)).slice(0, NAMED_MAX));
  return attempts.filter((one) => chosen.has(one));
}
