/** No command line can name a target that is an object. So its report shows the call that repeats each violation. */
import type { Report } from "../report/report.ts";
import type { SizeOptions } from "./run-size.ts";

/** `callOf` gets the id of the violation's scenario. */
export function withRepeatCalls(report: Report, callOf: (scenario: string) => string): Report {
  const invariants = report.invariants.map((invariant) => ({
    ...invariant,
    violations: invariant.violations.map((one) => ({ ...one, repeat: callOf(one.scenario) })),
  }));
  return { ...report, invariants };
}

export function runCall({ quick, rounds, concurrency }: SizeOptions, seed: number, scenario: string): string {
  const options = Object.entries({ quick, rounds, concurrency, seed, only: [scenario] })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return `await run(target, { ${options.join(", ")} })`;
}
