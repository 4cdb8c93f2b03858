/** Nothing is written yet. A fault at this moment must leave no trace of the key. */
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-before-claim",
  phases: ["before-claim"],
  when: "before the key is claimed",
  cells: localCells,
});
