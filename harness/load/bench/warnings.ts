/** Why the figures of a bench cannot be trusted, with what to do about it. */

import type { Generated } from "./generator.ts";
import { tailText } from "./lateness.ts";
import { type BenchTarget, type ClassReport, SAMPLES_MIN, statusesText } from "./report/bench-report.ts";
import { SHED_STATUSES } from "./report/bench-shed.ts";
import type { Load } from "./schedule.ts";

/** The share of a class's requests that may get an unexpected response. */
const STRAYED_SHARE_MAX = 0.01;
/** A higher limit for conflicts, which can arrive too late on a busy machine. */
const UNMEASURED_SHARE_MAX = 0.1;
/** Share of all requests that may stay without a response. */
const UNANSWERED_SHARE_MAX = 0.01;
/**
 * The allowed growth of the requests in flight from the middle of a load to its end. They double if the target falls
 * behind.
 */
const GROWTH_MAX = 1.5;

/** `late` describes how late the requests started. It is null if the delay was too small to affect the figures. */
export function loadWarnings(generated: Generated, load: Load, late: string | null): string[] {
  const { notStarted, isOverrun, mostInFlight, inFlightHalfway, inFlightAtEnd } = generated;
  const warnings: string[] = [];
  if (late !== null) {
    warnings.push(
      `the generator was late: ${late}; this machine does not reach ${load.rate} requests a second, or it is busy with other work: lower --rate`,
    );
  }
  const notKeptUp = `the service did not keep up with ${load.rate} requests a second`;
  if (isOverrun) {
    warnings.push(`${notKeptUp}: with ${mostInFlight} in flight, ${notStarted} were not started: lower --rate`);
  } else if (notStarted === 0 && inFlightAtEnd > Math.max(inFlightHalfway * GROWTH_MAX, inFlightOfSlowMoments(load))) {
    warnings.push(
      `${notKeptUp}: ${inFlightHalfway} were in flight halfway, and at least ${inFlightAtEnd} towards the end, so the latencies depend on the length of the bench: lower --rate`,
    );
  }
  return warnings;
}

/** The number of requests in flight that a 250 ms pause of the target can explain, clamped to between 10 and 50. */
function inFlightOfSlowMoments({ rate }: Load): number {
  return Math.min(50, Math.max(10, rate / 4));
}

/**
 * `name` labels warnings about measurements, and includes the route if the target has several. Warnings about the
 * verdict name only the target.
 */
export function targetWarnings(measured: BenchTarget, name: string): string[] {
  const { target, verdict, reasons } = measured;
  const ofVerdict = verdict === "pass" ? [] : reasons.length === 0 ? ["nothing was judged"] : reasons;
  return [
    ...ofVerdict.map((reason) => `${target}: ${reason}`),
    ...measurementWarnings(measured).map((warning) => `${name}: ${warning}`),
  ];
}

export function measurementWarnings({ againHoldsZero, classes }: BenchTarget): string[] {
  const samples = classes.reduce((sum, one) => sum + one.samples, 0);
  const unanswered = classes.reduce((sum, one) => sum + one.unanswered - (one.timedOut ?? 0), 0);
  const warnings: string[] = [];
  if (againHoldsZero === false) {
    warnings.push(
      "A/A found a difference at p50 between equal requests, so the other differences cannot be trusted: run the bench again, for longer",
    );
  }
  if (unanswered > samples * UNANSWERED_SHARE_MAX) {
    warnings.push(`${unanswered} of ${samples} requests got no response, without a fault; one in a hundred is allowed`);
  }
  return [...warnings, ...classes.flatMap(classWarnings)];
}

function classWarnings(report: ClassReport): string[] {
  const { class: name, left, samples, strayed, unmeasured, impossible, shed = 0, timedOut = 0 } = report;
  if (samples + strayed === 0 && impossible > 0) {
    return [
      `no ${name} request was sent, because there was no used key that the service still remembers: raise --rate, or start the service with a longer retention`,
    ];
  }
  if (report.throttled && samples < SAMPLES_MIN.p50) {
    return [`the rate limit let only ${samples} ${name} requests through: name it with --rate-limit, or lower --rate`];
  }
  if (shed > 0 && shed === samples) {
    return [`every ${name} request was shed (429, 503, or a timeout): switch the rate limit off, or lower --rate`];
  }
  const sent = samples + unmeasured;
  // Shed load causes no warning here. Thresholds can limit it.
  const unexpected = strayed - (shed - timedOut);
  const strayedAs = report.strayedAs.filter(({ status }) => !SHED_STATUSES.includes(status));
  const isAllowed =
    name === "conflict" ? unmeasured <= sent * UNMEASURED_SHARE_MAX : unexpected <= sent * STRAYED_SHARE_MAX;
  if (left !== null || isAllowed) return [];
  return [`${unexpected} of ${sent} ${name} requests got an unexpected response${statusesText(strayedAs)}`];
}

export function cleanupWarnings({ target, cleanup }: BenchTarget, lateMicrosMax: number): string[] {
  if (cleanup === null) return [];
  const { lateMicros, isOverrun, rate } = cleanup;
  const warnings: string[] = [];
  if (lateMicros > lateMicrosMax) {
    warnings.push(`the generator was late during the cleanup: ${tailText(lateMicros, lateMicrosMax)}: lower --rate`);
  }
  if (isOverrun) warnings.push(`it did not keep up with ${rate} requests a second during the cleanup: lower --rate`);
  return warnings.map((warning) => `${target}: ${warning}`);
}
