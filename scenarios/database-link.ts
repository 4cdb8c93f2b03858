/** The link to the database fails before the claim, after it, and around the commit. */
import { databaseLinkCells, responseLost } from "../harness/plan/fault-cells.ts";
import { faultsAt } from "../harness/plan/fault-grid.ts";

export default faultsAt({
  id: "database-link",
  phases: ["before-claim", "claimed", "before-completion", "before-commit"],
  when: "on the database connection",
  cells: databaseLinkCells,
  link: "database",
  together: true,
  // Where phases come from statements, `fault-after-commit` loses the response of the commit.
  core: ({ phase }, { seesStatements }) => (phase === "before-commit" && !seesStatements ? [responseLost] : []),
});
