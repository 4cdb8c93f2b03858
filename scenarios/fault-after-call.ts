/** The processor has charged, but the target has not recorded it. A fault here often causes a double charge. */

import { errorAndCrash } from "../harness/operations/plan/core-faults.ts";
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-call",
  phases: ["downstream-called"],
  when: "after the downstream call and before its result is stored",
  cells: localCells,
  core: errorAndCrash,
  yield: 2,
});
