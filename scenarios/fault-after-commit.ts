/**
 * The operation is executed and recorded, and the client has no response. A retry must get the stored response and
 * execute nothing. Without a documented lease, the same kill also ends a request that holds only its claim.
 */

import { CLAIM_HELD, crashWithClaim, errorAndCrash } from "../harness/operations/plan/core-faults.ts";
import { EFFECT_COMMITTED } from "../harness/operations/plan/failpoints.ts";
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-after-commit",
  phases: ["committed"],
  when: "after the commit and before the response",
  cells: localCells,
  corePhases: [EFFECT_COMMITTED, CLAIM_HELD],
  core: (place, context) => (place.phase === CLAIM_HELD ? crashWithClaim : errorAndCrash)(place, context),
});
