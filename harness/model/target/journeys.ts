/** `journeys` in a target file: the team's own tests, which each run records. */
import { z } from "zod";
import { text } from "./schema-text.ts";

export const ROUTE_ANSWERS = ["once", "allowed", "untested"] as const;
export type RouteAnswer = (typeof ROUTE_ANSWERS)[number];

export const journey = z.strictObject({
  command: z
    .string()
    .min(1)
    .describe(
      "A test that sends HTTP requests to `$IDEMPROOF_URL`. It runs in the folder and the sandbox of the service, with its variables",
    ),
  urlVariable: text(/^[A-Za-z_]\w*$/, "the name of a variable, such as BASE_URL")
    .optional()
    .describe("One more variable that gets the URL, if the test reads another one"),
  port: z.int().min(1).max(65_535).optional().describe("The port to record at, if the test has a fixed one"),
  timeoutMs: z
    .int()
    .min(1_000)
    .optional()
    .describe("For how long the test may send no request before it counts as hanging. Default: 60000"),
  routes: z
    .record(z.string(), z.enum(ROUTE_ANSWERS))
    .optional()
    .describe(
      "What you intend, by the name of a route in the result. `once`: a repeat must not run again. `allowed`: it may. `untested`: the run leaves the route out",
    ),
});

export type JourneyFile = z.output<typeof journey>;
