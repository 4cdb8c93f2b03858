/** The operation was finished long ago. A fault while its response is sent again must not cause a second execution. */
import { localCells } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "fault-during-replay",
  phases: ["replaying"],
  when: "during a replay",
  cells: localCells,
  // A replay follows a success. So each operation has an equal one that is never sent again, and shows a loss.
  before: (attempts) => [
    { do: "send", attempts: attempts.flatMap((one) => [one, { ...one, operation: `${one.operation}, sent once` }]) },
  ],
});
