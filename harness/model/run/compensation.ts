/** A request that fails by design after a charge must take that charge back. This says which call does so, and counts. */
import type { ResponsePattern } from "../target/contract.ts";
import { type OutboundCall, siteOf, type Undoing } from "./outbound.ts";

export interface Compensation {
  readonly undoings: readonly Undoing[];
  /** The plain request is that request, so no other scenario can use the operation. */
  readonly isPlain?: true;
  /** Its refusal, if that has a status that can also mean "wait", such as 409. */
  readonly refusal?: ResponsePattern;
}

export interface Balance {
  readonly charges: readonly OutboundCall[];
  readonly undos: readonly OutboundCall[];
  /** How many of `undos` there must be. */
  readonly due: number;
}

/** `calls`: those of one operation. */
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
