/** The service's own statements, so that advice can name them and does not propose them again. */
import { endpointOf } from "../../judge/evidence/responses.ts";
import { excerpt } from "../../model/target/operation.ts";
import { orderOf } from "../reported-interleaving.ts";
import type { Incident } from "./incident.ts";

const LOCK = /advisory_(xact_)?lock|get_lock\(|for update/;
const IGNORING = /on conflict.* do nothing|^insert (or )?ignore|on duplicate key update/;

/** Those of a fault-free request, and those that an interleaving or a trial has recorded. */
function statementsOf({ history, violation, last }: Incident): readonly string[] {
  const { writes = [] } = endpointOf(history, last);
  const traced = history.trace?.steps.flatMap((step) => (step.type === "statement" && !step.isBackground ? step : []));
  return [...(traced ?? []), ...(orderOf(history, violation)?.steps ?? []), ...writes].map(({ text }) => text);
}

export function lockOf(incident: Incident): string | undefined {
  return statementsOf(incident).find((text) => LOCK.test(text));
}

/** The first statement with which a fault-free request writes its key, as a fact. */
export function keyWriteFacts(incident: Incident): readonly string[] {
  const write = keyWriteOf(incident);
  return write === undefined ? [] : [`A request first writes its key with \`${excerpt(write)}\`.`];
}

/** The key's insert does nothing if the key exists. */
export function ignoresTakenKey(incident: Incident): boolean {
  return IGNORING.test(keyWriteOf(incident) ?? "");
}

function keyWriteOf(incident: Incident): string | undefined {
  const { writes = [] } = endpointOf(incident.history, incident.last);
  const start = writes.find(({ hasKey, text }) => hasKey && !text.startsWith("select"))?.text;
  // A fault-free write is stored without its end.
  return start && (statementsOf(incident).find((text) => text.startsWith(start)) ?? start);
}

/** The writes of a fault-free request were seen, and none has the client's key. */
export function writesNoKey({ history, last }: Incident): boolean {
  const { writes = [] } = endpointOf(history, last);
  return writes.length > 0 && !writes.some(({ hasKey }) => hasKey);
}
