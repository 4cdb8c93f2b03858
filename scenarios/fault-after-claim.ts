/** The key is claimed and nothing is executed yet. The claim of a dead holder must not block the key for ever. */
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-claim",
  phases: ["claimed"],
  when: "after the key is claimed and before execution",
  cells: localCells,
  yield: 2,
});
