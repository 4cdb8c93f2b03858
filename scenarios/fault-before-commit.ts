/** The effect and the key record are written but not committed. After a fault here, both must exist or neither. */

import { errorAndOneCrash } from "../harness/operations/plan/core-faults.ts";
import { failing, localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-before-commit",
  phases: ["before-commit"],
  when: "before the commit",
  cells: localCells,
  // Skip the crash if `fault-before-completion` covers it, because both crashes leave the same state.
  core: (place, context) =>
    place.endpoint.phases.includes("before-completion") ? [failing] : errorAndOneCrash(place, context),
});
