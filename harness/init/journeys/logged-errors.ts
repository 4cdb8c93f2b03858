/** Reads the errors that the service and its workers log during a test. An error response often omits its cause. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { errorsBefore } from "../../service/process/log-errors.ts";
import { logText } from "../../service/process/log-excerpt.ts";
import type { RunningTarget } from "../../service/running-target.ts";

const LINE_CHARACTERS_MAX = 400;

/** Call this before the test. The returned function resolves to the first and last error lines since then. */
export function watchErrors({ folder, workers }: RunningTarget): () => Promise<readonly string[]> {
  const names = ["replica-0", ...(workers?.all.map(({ name }) => name) ?? [])];
  const logs = names
    .flatMap((name) => (folder ? join(folder.logs, `${name}.log`) : []))
    .map((path) => ({ path, fromByte: statSync(path, { throwIfNoEntry: false })?.size }));
  return async () => {
    const texts = await Promise.all(logs.map(({ path, fromByte }) => logText(path, fromByte)));
    const errors = errorsBefore(texts.join("\n").split("\n"), []);
    return errors.map((line) => withoutEnvironment(line).trim().slice(0, LINE_CHARACTERS_MAX));
  };
}
