/**
 * Reports the progress of one scenario. A journey is its run's only scenario, so its progress is counted in scorecard
 * cells.
 */

import type { CellCount, Progress } from "../../model/run/progress.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { TrialWatch } from "./stage.ts";

type Teller = Pick<TrialWatch, "tell" | "countWith"> & { begin(): void };

export function progressOf({ id, title }: Scenario, number: number, of: number, progress: Progress): Teller {
  if (id !== "journey" || progress.cells === undefined)
    return {
      begin() {
        progress.phase?.("scenarios");
        progress.scenario(number, of, title);
      },
      tell: (text) => progress.scenario(number, of, `${title}: ${text}`),
    };
  let count = (): CellCount => ({ done: 0, left: 0 });
  return {
    begin: () => progress.phase?.("recording"),
    tell(text, phase) {
      if (phase !== undefined) progress.phase?.(phase);
      const cells = count();
      if (cells.done + cells.left === 0) progress.step(text);
      else progress.cells?.(cells, text);
    },
    countWith(given) {
      count = given;
    },
  };
}
