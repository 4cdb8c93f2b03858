/** The processor declines, fails, falls silent, or answers late, before and after it has charged. */
import { processorCells } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "processor-faults",
  phases: "anywhere",
  when: "of the processor",
  cells: processorCells,
  core: () => processorCells,
});
