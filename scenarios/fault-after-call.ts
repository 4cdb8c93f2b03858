/** The processor has charged and the target has not recorded it. At this moment charges get duplicated. */

import { errorAndCrash } from "../harness/plan/core-faults.ts";
import { localCells } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-call",
  phases: ["downstream-called"],
  when: "between the downstream call and its record",
  cells: localCells,
  core: errorAndCrash,
});
