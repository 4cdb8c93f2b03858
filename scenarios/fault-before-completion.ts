/** The transaction has written the effect, but has not yet marked the key's record as completed. */

import { errorAndOneCrash } from "../harness/operations/plan/core-faults.ts";
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-before-completion",
  phases: ["before-completion"],
  when: "after the effect is written and before the key is completed",
  cells: localCells,
  core: errorAndOneCrash,
});
