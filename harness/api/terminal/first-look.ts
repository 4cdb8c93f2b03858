/** Starts a target for a few requests that show how it treats keys. Its logs are not kept. */

import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Failure, gotServerError } from "../../core/fail.ts";
import { removedAtEnd } from "../../history/removed-at-end.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { Environment } from "../../service/environment.ts";
import type { EnvironmentOptions } from "../../service/environment-options.ts";
import { lastLines } from "../../service/process/reaper.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { STORES } from "../../service/stores/list.ts";
import { interruption } from "./interruption.ts";
import { progressOn } from "./progress.ts";

export async function firstLook<Result>(
  target: Target,
  options: Pick<
    EnvironmentOptions,
    | "database"
    | "toxiproxy"
    | "skipAddressCheck"
    | "takesAnyResponse"
    | "showsChanges"
    | "beforeData"
    | "triedVariables"
  > & { readonly stores?: EnvironmentOptions["stores"] },
  look: (running: RunningTarget, signal: AbortSignal, progress: ReturnType<typeof progressOn>) => Promise<Result>,
): Promise<Result> {
  const progress = progressOn(process.stderr);
  const signal = interruption();
  const logs = await mkdtemp(join(tmpdir(), "idemproof-look-"));
  using _ = removedAtEnd(logs);
  try {
    await using environment = await Environment.open(target, {
      // `init` has checked the addresses before its first start.
      skipAddressCheck: true,
      stores: STORES,
      ...options,
      stage: "calm",
      isFirstLook: true,
      usesLinks: false,
      endsAtOtherPort: true,
      logs,
      secrets: secretsOf(target.file),
      signal,
      onStep: progress.step,
    });
    progress.step("checking how the service treats keys");
    return await look(environment.target, signal, progress).catch(async (error: unknown) => {
      signal.throwIfAborted();
      if (!(error instanceof Failure)) throw error;
      const ended = environment.target.ended();
      if (ended === null && target.file.start && gotServerError(error)) {
        const lines = redacted(await lastLines(join(logs, "replica-0.log")), secretsOf(target.file));
        const log = error.log ? `${error.log}\n${lines}` : lines;
        throw new Failure(
          error.code,
          (guess) => `${error.wording(guess)}\n  the last lines of the service:\n${lines}`,
          {
            cause: error,
            log,
          },
        );
      }
      if (ended === null) throw error;
      throw new Failure("target-lost", (guess) => `${error.wording(guess)}\n  ${ended}`, { cause: error });
    });
  } finally {
    progress.end();
  }
}
