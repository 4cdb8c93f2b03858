/** Listens to a service's statements and outgoing calls. That never delays them. */

import type { Event } from "../../model/run/event.ts";
import type { Trace } from "../../model/run/trace.ts";
import { redacted } from "../../model/target/secrets.ts";
import { sqliteFileOf } from "../databases/sqlite-file.ts";
import { usedDatabases } from "../databases/used-databases.ts";
import type { RunContext } from "../run-context.ts";
import { listenToCalls } from "./call-listener.ts";
import { type HeardSteps, VALUE_CHARACTERS_MAX } from "./heard.ts";
import { StatementListener } from "./statement-listener.ts";

/** Records the service's statements and calls, and its responses, until the returned function is called. */
export function listen(service: RunContext, heard: HeardSteps): () => void {
  const { running, target, secrets, now, journal } = service;
  const statements = new StatementListener(heard, now, (text) => redacted(text, secrets));
  const hidden = { secrets, pointers: target.file.redact ?? [] };
  const taps = [running.dependencies?.tap, running.processor?.tap].filter((tap) => tap !== undefined);
  const noteResponse = (event: Event): void => {
    if (event.type === "completed" && event.outcome.kind === "responded")
      heard.bodies.set(event.attemptId, event.outcome.body.text.slice(0, VALUE_CHARACTERS_MAX));
  };
  const stops = [
    journal.listen(noteResponse),
    ...running.storeProxies.map((proxy, replica) => statements.listen(proxy, { replica })),
    ...(running.workers?.all ?? []).flatMap(({ name, proxy }) =>
      proxy ? statements.listen(proxy, { worker: name }) : [],
    ),
    ...taps.map((tap) => listenToCalls(tap, heard, now, hidden)),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}

/** Which stores a trace covers. `isSqliteHeard` means that the line hook has recorded SQLite's statements. */
export function storesOf(
  { running, target }: RunContext,
  isSqliteHeard = false,
): Pick<Trace, "hasStatements" | "unseen" | "hasSeveralDatabases"> {
  const hasSqlite = running.controls.sqlite !== undefined || sqliteFileOf(target.file)?.isGuess === false;
  const unseen = [...(hasSqlite && !isSqliteHeard ? ["SQLite"] : []), ...(running.unknownStores ?? [])];
  const databases = usedDatabases(running).filter(({ store }) => !store.startsWith("redis"));
  return {
    hasStatements: running.storeProxies.length > 0 || isSqliteHeard,
    ...(unseen.length > 0 && { unseen }),
    ...(databases.length + Number(isSqliteHeard) > 1 && { hasSeveralDatabases: true }),
  };
}
