/** Completes a partial target file whose operations all run commands, for a service without an HTTP request to test. */

import { valueIn } from "../../target-file/file-value.ts";
import { commandNamesIn } from "../partial.ts";
import type { Given } from "../proposal/proposal.ts";
import { commandsText } from "../proposal/target-text.ts";
import type { Session } from "../session.ts";
import { withReady } from "../start/single-start.ts";
import { NOTHING_SEEN, type Summary } from "../summary.ts";

export async function initCommands(
  given: Given,
  known: readonly string[],
  session: Session,
  readyPaths: readonly string[],
): Promise<Summary> {
  const { output } = session;
  const operations = commandNamesIn(given.own);
  const notes = [...known, `init did not run ${operations.join(", ")}, and found no request to test beside it`];
  const lacksReady = "start" in given.place && valueIn(given.place, ["start", "ready"]) === undefined;
  const whole = lacksReady ? await withReady({ ...given, isInstalled: true }, session, "/", readyPaths) : given;
  await output.save(commandsText(whole, notes, output.ownText));
  return { ...NOTHING_SEEN, file: output.path, operations, notes };
}
