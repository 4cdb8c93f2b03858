/**
 * The intent is recorded and the processor was not called. After a takeover the target must ask the processor before it
 * calls.
 */
import { localCells } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-intent",
  phases: ["intent-recorded"],
  when: "after the intent is stored and before the downstream call",
  cells: localCells,
});
