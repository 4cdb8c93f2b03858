/**
 * Replaces the command that repeats each violation with an API call. A target that was passed as an object has no
 * command line.
 */
import type { Report, ReportedViolation } from "../../report/report.ts";
import type { SizeOptions } from "../run/run-size.ts";

export function withRepeatCalls(report: Report, callOf: (violation: ReportedViolation) => string): Report {
  const invariants = report.invariants.map((invariant) => ({
    ...invariant,
    violations: invariant.violations.map((one) => ({ ...one, repeat: callOf(one) })),
  }));
  return { ...report, invariants };
}

export function runCall(
  { quick, rounds, concurrency }: SizeOptions,
  seed: number,
  { scenario, route }: ReportedViolation,
): string {
  const options = Object.entries({ quick, rounds, concurrency, seed, only: [scenario], route: route?.name })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return `await run(target, { ${options.join(", ")} })`;
}
