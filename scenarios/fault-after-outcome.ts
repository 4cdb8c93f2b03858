/**
 * The outcome is recorded. After a takeover the target must finish the operation and must not call the processor again.
 */
import { localCells } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-outcome",
  phases: ["outcome-recorded"],
  when: "after the outcome is stored and before the key is completed",
  cells: localCells,
});
