/** The processor declines, fails, never responds, or responds late, before and after it has charged. */
import { processorCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "processor-faults",
  phases: "anywhere",
  when: "in the payment processor",
  cells: processorCells,
  core: () => processorCells,
  yield: 11,
});
