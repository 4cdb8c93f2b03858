/** Completes a partial file whose operations are all commands, for a service that has no request to test. */
import { USUAL_PLACE } from "../../detect/key-place.ts";
import { trafficTo } from "../../detect/traffic.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { firstLook } from "../../terminal/first-look.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import type { Output } from "../output.ts";
import { commandNamesIn } from "../partial.ts";
import { ANY_REQUEST, draftTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { readyRequest } from "../proposal/ready.ts";
import { commandsText } from "../proposal/target-text.ts";
import type { DatabaseCheck } from "../start/database-check.ts";
import { NOTHING_SEEN, type Summary } from "../summary.ts";
import { withStart } from "./trial.ts";

interface Session {
  readonly options: InitOptions;
  readonly output: Output;
  readonly check: DatabaseCheck;
  readonly readyPaths: readonly string[];
}

export async function initCommands(given: Given, known: readonly string[], session: Session): Promise<Summary> {
  const { output } = session;
  const operations = commandNamesIn(given.own);
  const notes = [...known, `init did not run ${operations.join(", ")}, and found no request to test beside it`];
  await output.save(commandsText(await withReady(given, session), notes, output.ownText));
  return { ...NOTHING_SEEN, file: output.path, operations, notes };
}

async function withReady(given: Given, { options, check, readyPaths }: Session): Promise<Given> {
  if (!("start" in given.place) || valueIn(given.place, ["start", "ready"]) !== undefined) return given;
  const alone = withStart(given, { replicas: 1, ready: "GET /", install: undefined });
  const target = draftTarget(alone, ANY_REQUEST, { placement: USUAL_PLACE });
  const environment = { database: databaseOf(options, true), takesAnyResponse: true, beforeData: check };
  return firstLook(target, environment, async ({ urls }, signal) =>
    withStart(given, { ...(await readyRequest(trafficTo(urls, signal), ANY_REQUEST.path, readyPaths)) }),
  );
}
