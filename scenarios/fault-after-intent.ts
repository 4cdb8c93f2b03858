/**
 * The service has stored its intent to charge, but has not called the processor. A retry that takes over the key must
 * query the processor before it charges.
 */
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-intent",
  phases: ["intent-recorded"],
  when: "after the intent is stored and before the downstream call",
  cells: localCells,
});
