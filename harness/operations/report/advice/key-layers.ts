/** Infers from their database statements which operations of a service share code. */
import type { RunFacts } from "../../../model/run/event.ts";
import type { History } from "../../../model/run/history.ts";
import type { Violation } from "../../../model/run/invariant.ts";

/**
 * Identifies an operation's idempotency code by the name of the first operation that writes its key with the same
 * statement. If the statements of any operation are unknown, all operations get the same value.
 */
export function keyLayerOf({ endpoints }: RunFacts, operation: string): string {
  if (Object.values(endpoints).some(({ writes = [] }) => writes.length === 0)) return "";
  const statementsOf = (name: string): readonly string[] =>
    (endpoints[name]?.writes ?? []).flatMap(({ text, hasKey }) => (hasKey ? text : []));
  const own = statementsOf(operation);
  return Object.keys(endpoints).find((name) => statementsOf(name).some((text) => own.includes(text))) ?? operation;
}

/** The violation's group of related messages. The members of a group count as sharing their code. */
export function groupOf({ related }: History, { markers = [] }: Violation): string | undefined {
  return related?.find(({ trials }) => trials.some(({ reference }) => markers.includes(reference)))?.name;
}

/**
 * Identifies an operation's handler by the name of the first operation with the same writes. Returns `operation` if its
 * writes are unknown.
 */
export function handlerOf({ endpoints }: RunFacts, operation: string): string {
  const writesOf = (name: string): string => (endpoints[name]?.writes ?? []).map(({ text }) => text).join("\n");
  const own = writesOf(operation);
  return Object.keys(endpoints).find((name) => own !== "" && writesOf(name) === own) ?? operation;
}
