import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { missingNeeds, NEEDS } from "./harness/dev/ci/needs.ts";
import { closingReporter } from "./harness/dev/ci/reporter.ts";

/** Where whole labs are brought up: begun last, one of these files would keep two cores waiting for it. */
const LONGEST = /\/harness\/(api|cli|bench|lab|stores|dev\/benchmarks)\/|misbehaving|simulated-server/;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification): boolean => LONGEST.test(moduleId);
    return files.toSorted((one, other) => Number(isLong(other)) - Number(isLong(one)));
  }
}

const SLOW_SUITES = ["integration", "long"];
const filesOf = (suite: string): string => `dist/**/*.${suite}.test.js`;
const missing = missingNeeds();

/** Tests run as built: what is tested is what ships, and processes that tests start are the real ones. */
export default defineConfig(({ mode }) => ({
  test: {
    include: [SLOW_SUITES.includes(mode) ? filesOf(mode) : "dist/**/*.test.js"],
    exclude: SLOW_SUITES.includes(mode) ? [] : SLOW_SUITES.map(filesOf),
    tags: Object.keys(NEEDS).map((name) => (missing.has(name) ? { name, skip: true } : { name })),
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
