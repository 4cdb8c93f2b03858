/**
 * The link to the processor fails when the target is about to call. So the target cannot know whether the call was
 * executed.
 */
import { callLinkCells } from "../harness/operations/plan/call-cells.ts";
import { processorLinkCells } from "../harness/operations/plan/fault-cells.ts";
import { faultsAt } from "../harness/operations/plan/fault-grid.ts";

export default faultsAt({
  id: "processor-link",
  phases: ["intent-recorded"],
  when: "on the connection to the payment processor",
  cells: [...processorLinkCells, ...callLinkCells],
  link: "processor",
});
