import { join, relative } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { missingNeeds, NEEDS } from "./harness/dev/ci/needs.ts";
import { CI_SEED } from "./harness/dev/ci/part.ts";
import { closingReporter, costReporter } from "./harness/dev/ci/reporter.ts";
import { readCosts } from "./harness/dev/ci/test-costs.ts";
import { type LeftOut, leftOutOf, patternWithout, runningSeconds } from "./harness/dev/ci/test-turns.ts";

const costs = readCosts(import.meta.dirname);

/** Gives each file its tests of this run, and begins with the slowest file. Begun last, it would keep two workers idle. */
function sequencerOf(leftOut: LeftOut): typeof BaseSequencer {
  return class extends BaseSequencer {
    override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      const timed = files.map((file) => {
        const path = relative(this.ctx.config.root, file.moduleId);
        const names = leftOut.get(path) ?? [];
        if (names.length > 0) Object.assign(file, { testNamePattern: patternWithout(names) });
        return { file, seconds: runningSeconds(costs, leftOut, path) };
      });
      return timed.sort((one, other) => other.seconds - one.seconds).map(({ file }) => file);
    }
  };
}

// The invariants run again here, on all of their random histories.
const INTEGRATION = ["dist/**/*.integration.test.js", "dist/harness/operations/judge/invariants/*.test.js"];
const LONG = ["dist/**/*.long.test.js"];
const SUITES = {
  fast: { include: ["dist/**/*.test.js"], exclude: ["dist/**/*.{integration,long}.test.js"] },
  integration: { include: INTEGRATION, exclude: LONG },
  long: { include: LONG, exclude: [] },
  live: { include: [...INTEGRATION, ...LONG], exclude: [] },
};
const missing = missingNeeds();

/** Tests run as built: what is tested is what ships, and processes that tests start are the real ones. */
export default defineConfig(({ mode }) => {
  const suite = mode === "integration" || mode === "long" || mode === "live" ? mode : "fast";
  const leftOut = leftOutOf(costs, suite === "fast" ? null : CI_SEED);
  const recordsCosts = suite !== "fast" && process.env["IDEMPROOF_TEST_COSTS"] === "record";
  return {
    test: {
      ...SUITES[suite],
      // Tests read the lists and the progress of the commands that they start. A test of the brief form sets "0".
      // Most failing runs are about something else than their recipes. A test of those sets "".
      env: { IDEMPROOF_TEST_SUITE: suite, IDEMPROOF_VERBOSE: "1", IDEMPROOF_NO_MINIMISE: "1" },
      tags: Object.keys(NEEDS).map((name) => (missing.has(name) ? { name, skip: true } : { name })),
      setupFiles: ["retry-guard", "fresh-process"].map((name) =>
        join(import.meta.dirname, `dist/harness/dev/ci/${name}.js`),
      ),
      reporters: [
        "default",
        closingReporter(missing, leftOut),
        ...(recordsCosts ? [costReporter(import.meta.dirname)] : []),
      ],
      // Each file may bring up a database and a target; two cores carry three of them, since much of the time is waiting.
      maxWorkers: 3,
      // What a file imports is loaded once per worker, by Node itself.
      isolate: false,
      experimental: { viteModuleRunner: false, nodeLoader: false },
      sequence: { sequencer: sequencerOf(leftOut) },
      // These limits only end a test that hangs.
      expect: { poll: { timeout: 30_000 } },
      testTimeout: 480_000,
      hookTimeout: 120_000,
    },
  };
});
