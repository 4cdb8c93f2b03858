/** The transaction has begun, and is about to write the effect. A fault here must not leave a partial effect. */
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-before-effect",
  phases: ["before-effect"],
  when: "before the effect is written",
  cells: localCells,
});
