/** Identifies a violation across runs, without the details that vary between runs. */
import { z } from "zod";

export const defectSchema = z.strictObject({
  invariant: z.string(),
  scenario: z.string(),
  operation: z.string().optional(),
  /** Names the defect's root cause by its harm, or else by its main invariant. */
  cause: z.string().optional(),
  /**
   * Journeys only: the table or call with the wrong result. `operation` is then the route, and `cause` the kind of
   * trial.
   */
  place: z.string().optional(),
  /** Journeys only: the trial's name, and in `wrong` how its result is wrong. Absent if not recorded. */
  trial: z.string().optional(),
  wrong: z.string().optional(),
  /** For a promise that a journey's route breaks: how the response differs. */
  differs: z.string().optional(),
});
