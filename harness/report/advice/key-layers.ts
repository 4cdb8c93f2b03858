/** Which operations of a target share the code that handles their keys. */
import type { RunFacts } from "../../model/run/event.ts";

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
