/** The link to the database fails before the claim, after it, and around the commit. */
import { databaseLinkCells, responseLost } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "database-link",
  phases: ["before-claim", "claimed", "before-completion", "before-commit"],
  when: "on the database connection",
  cells: databaseLinkCells,
  link: "database",
  together: true,
  // Not a core fault if phases are derived from statements, because `fault-after-commit` then drops the commit's
  // response.
  core: ({ phase }, { seesStatements }) => (phase === "before-commit" && !seesStatements ? [responseLost] : []),
});
