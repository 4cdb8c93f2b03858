import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { missingNeeds, NEEDS } from "./harness/dev/ci/needs.ts";
import { CI_SEED, NIGHTLY } from "./harness/dev/ci/part.ts";
import { closingReporter } from "./harness/dev/ci/reporter.ts";

/** These start whole environments: begun last, one of these files would keep two cores waiting for it. */
const LONGEST = /\/harness\/(api|cli|bench|environment|stores|dev\/benchmarks)\/|misbehaving|simulated-server/;
/** A whole run of the reference needs both cores, or its scenarios outlast the retention. */
const LAST = /zoo\.integration/;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number =>
      LAST.test(moduleId) ? 2 : LONGEST.test(moduleId) ? 0 : 1;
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
const suiteOf = (mode: string): keyof typeof SUITES => (mode === "integration" || mode === "long" ? mode : "fast");
const missing = missingNeeds();
const isSkipped = (tag: string): boolean => (tag === NIGHTLY ? CI_SEED !== null : missing.has(tag));

/** Tests run as built: what is tested is what ships, and processes that tests start are the real ones. */
export default defineConfig(({ mode }) => ({
  test: {
    ...SUITES[suiteOf(mode)],
    // Tests read the lists and the progress of the commands that they start. A test of the brief form sets "0".
    // Most failing runs are about something else than their recipes. A test of those sets "".
    env: { IDEMPROOF_TEST_SUITE: suiteOf(mode), IDEMPROOF_VERBOSE: "1", IDEMPROOF_NO_MINIMISE: "1" },
    tags: [...Object.keys(NEEDS), NIGHTLY].map((name) => (isSkipped(name) ? { name, skip: true } : { name })),
    setupFiles: [join(import.meta.dirname, "dist/harness/dev/ci/retry-guard.js")],
    reporters: ["default", closingReporter(missing)],
    // Each file may bring up a database and a target; two cores carry three of them, since most of the time is waiting.
    maxWorkers: 3,
    // What a file imports is loaded once per worker, by Node itself.
    isolate: false,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: { sequencer: LongestFirst },
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
}));
