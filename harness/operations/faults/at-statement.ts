/** Injects a fault at one statement of the next request, through the store proxy. */
import { Failure } from "../../core/fail.ts";
import type { Injected, Surroundings } from "../../model/run/injection.ts";
import type { StatementFault } from "../../model/run/statement-fault.ts";

export function atStatement(fault: StatementFault, statement: number, { controls }: Surroundings): Injected {
  if (controls.atStatement === undefined) throw new Failure("usage", "no store proxy sees the service's statements");
  return { heal: controls.atStatement(fault, statement) };
}
