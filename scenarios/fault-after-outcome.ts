/**
 * The service has stored the processor's result. A retry that takes over the key must finish the operation without
 * calling the processor again.
 */
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-outcome",
  phases: ["outcome-recorded"],
  when: "after the outcome is stored and before the key is completed",
  cells: localCells,
});
