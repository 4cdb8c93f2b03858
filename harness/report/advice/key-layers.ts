/** Which operations of a target share their code, as far as their statements show it. */
import type { RunFacts } from "../../model/run/event.ts";
import type { History } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";

/**
 * The first operation that writes its key with one of the same statements. All operations count as one if the
 * statements of any are unknown.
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

/** The first operation with the same writes. It is the operation itself if they are unknown. */
export function handlerOf({ endpoints }: RunFacts, operation: string): string {
  const writesOf = (name: string): string => (endpoints[name]?.writes ?? []).map(({ text }) => text).join("\n");
  const own = writesOf(operation);
  return Object.keys(endpoints).find((name) => own !== "" && writesOf(name) === own) ?? operation;
}
