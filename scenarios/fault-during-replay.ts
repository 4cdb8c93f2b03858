/** The operation was finished long ago. A fault while its response is sent again must not cause a second execution. */
import { localCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-during-replay",
  phases: ["replaying"],
  when: "during a replay",
  cells: localCells,
  // Replays need a retry after a success, which could hide a lost effect. Each operation therefore has a copy that is
  // sent only once.
  before: (attempts) => [
    { do: "send", attempts: attempts.flatMap((one) => [one, { ...one, operation: `${one.operation}, sent once` }]) },
  ],
});
