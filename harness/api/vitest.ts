/** `import "idemproof/vitest"` adds the matcher `toBeIdempotent` to Vitest. */
// The matcher's type needs this import in the generated .d.ts file, and TypeScript keeps only this form there.
import "vitest";
import { expect } from "vitest";
import { checkedOptions } from "./call/checked-options.ts";
import { type RunOptions, run } from "./index.ts";
import { matcherResult } from "./matcher-result.ts";

declare module "vitest" {
  // biome-ignore lint/suspicious/noExplicitAny: must equal the declaration in Vitest
  interface Assertion<T = any> {
    /**
     * Runs Idemproof against a target file or a target object. Await it, and give the test enough time. An inconclusive
     * run fails the test, also under `.not`.
     */
    toBeIdempotent(options?: RunOptions): Promise<void>;
  }
}

expect.extend({
  async toBeIdempotent(target: Parameters<typeof run>[0], options: RunOptions = {}) {
    // Checks the options before spreading them, which would hide a wrong argument.
    checkedOptions("run", options);
    // Also aborts the run when the test times out.
    const signal = AbortSignal.any([options.signal, this.task?.context.signal].filter((one) => one !== undefined));
    return matcherResult(await run(target, { ...options, signal }), options, this.isNot === true);
  },
});
