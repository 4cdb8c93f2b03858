/** Nothing is written yet. A fault at this moment must leave no trace of the key. */
import { localCells } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-before-claim",
  phases: ["before-claim"],
  when: "before the key is claimed",
  cells: localCells,
});
