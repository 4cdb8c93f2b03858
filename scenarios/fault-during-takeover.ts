/**
 * The holder is gone and its lease has expired. A fault at the attempt that takes the key over must not leave the key
 * stuck.
 */
import { abortedAfter } from "../harness/operations/plan/attempts.ts";
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";
import { placedAt, underFaults } from "../harness/operations/plan/fault-steps.ts";

/**
 * How long the client waits before it disconnects. The request needs this time to reach the failpoint where it hangs.
 */
const HOLDER_MS = 250;

export default faultsAt({
  id: "fault-during-takeover",
  phases: ["taking-over"],
  when: "during the takeover of an expired lease",
  cells: localCells,
  before: (attempts, leaseMs) => [
    ...underFaults(placedAt("claimed", { fault: "hang" }, attempts), [
      { do: "start", attempts: abortedAfter(HOLDER_MS, attempts) },
      { do: "join" },
    ]),
    { do: "wait", ms: leaseMs },
  ],
});
