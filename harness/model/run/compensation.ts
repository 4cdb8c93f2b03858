/**
 * A request that fails by design after a charge must undo that charge. This file identifies and counts the calls that
 * undo it.
 */
import type { ResponsePattern } from "../target/contract.ts";
import { type OutboundCall, siteOf, type Undoing } from "./outbound.ts";

export interface Compensation {
  readonly undoings: readonly Undoing[];
  /** The operation's default request is the one that fails by design, so no other scenario can use the operation. */
  readonly isPlain?: true;
  /** The response that refuses the request. Set if its status, such as 409, can also mean "retry later". */
  readonly refusal?: ResponsePattern;
}

export interface Balance {
  readonly charges: readonly OutboundCall[];
  readonly undos: readonly OutboundCall[];
  /** The expected number of `undos`. */
  readonly due: number;
}

/** Collects the charges of one operation and the calls that undo them. `calls` are the calls of that operation. */
export function balanceOf({ charge, undo, perCharge }: Undoing, calls: readonly OutboundCall[]): Balance {
  const effects = calls.filter(({ result, dependency }) => result === "executed" && dependency === charge.dependency);
  const charges = effects.filter((call) => siteOf(call) === siteOf(charge));
  const undos = effects.filter((call) => {
    if (call.undoes !== undefined) return charges.some(({ id }) => id === call.undoes);
    return undo !== undefined && siteOf(call) === siteOf(undo);
  });
  return { charges, undos, due: Math.ceil(charges.length * perCharge) };
}

export function compensatedLine(endpoint: string, changes = "<the fields that make it fail>"): string {
  return `operations: { ${endpoint}: { compensated: { ${changes} } } }`.replace("{  }", "{}");
}
