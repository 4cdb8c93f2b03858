import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { missingNeeds, NEEDS } from "./harness/dev/ci/needs.ts";
import { CI_SEED, leftOutOf, namesThatRun } from "./harness/dev/ci/part.ts";
import { closingReporter } from "./harness/dev/ci/reporter.ts";

/** The files that begin first, in this order. Begun last, one of them would keep two cores waiting for it. */
const LONGEST = [
  /\/(bench|fuzz|explore|load|stores|late-calls)\.long|misbehaving|simulated-server|profiles|\/init\/|shapes/,
  /\/harness\/(api|cli|terminal|runner|journeys|client|bench|load\/command|environment|stores)\//,
  /./,
];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => LONGEST.findIndex((one) => one.test(moduleId));
    return files.toSorted((one, other) => rankOf(one) - rankOf(other));
  }
}

const SUITES = {
  fast: { include: ["dist/**/*.test.js"], exclude: ["dist/**/*.{integration,long}.test.js"] },
  // The invariants run again here, on all of their random histories.
  integration: {
    include: ["dist/**/*.integration.test.js", "dist/harness/judge/invariants/*.test.js"],
    exclude: ["dist/**/*.long.test.js"],
  },
  long: { include: ["dist/**/*.long.test.js"], exclude: [] },
};
const missing = missingNeeds();

/** Tests run as built: what is tested is what ships, and processes that tests start are the real ones. */
export default defineConfig(({ mode }) => {
  const suite = mode === "integration" || mode === "long" ? mode : "fast";
  const leftOut = leftOutOf(suite, CI_SEED);
  return {
    test: {
      include: SUITES[suite].include,
      exclude: [...SUITES[suite].exclude, ...leftOut.files],
      testNamePattern: namesThatRun(leftOut),
      // Tests read the lists and the progress of the commands that they start. A test of the brief form sets "0".
      // Most failing runs are about something else than their recipes. A test of those sets "".
      env: { IDEMPROOF_TEST_SUITE: suite, IDEMPROOF_VERBOSE: "1", IDEMPROOF_NO_MINIMISE: "1" },
      tags: Object.keys(NEEDS).map((name) => (missing.has(name) ? { name, skip: true } : { name })),
      setupFiles: ["retry-guard", "fresh-secrets"].map((name) =>
        join(import.meta.dirname, `dist/harness/dev/ci/${name}.js`),
      ),
      reporters: ["default", closingReporter(missing, leftOut)],
      // Each file may bring up a database and a target; two cores carry three of them, since much of the time is waiting.
      maxWorkers: 3,
      // What a file imports is loaded once per worker, by Node itself.
      isolate: false,
      experimental: { viteModuleRunner: false, nodeLoader: false },
      sequence: { sequencer: LongestFirst },
      testTimeout: 120_000,
      hookTimeout: 120_000,
    },
  };
});
