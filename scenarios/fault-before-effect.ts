/** The work is done and the transaction has begun. It must not leave half of its effect behind. */
import { localCells } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-before-effect",
  phases: ["before-effect"],
  when: "before the effect is written",
  cells: localCells,
});
