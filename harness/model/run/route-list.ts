/** The writing routes of a service, and which of them no test reaches. */
import { z } from "zod";
import { ROUTE_ORIGINS } from "../target/service-routes.ts";

export const routeListSchema = z.strictObject({
  from: z.enum(ROUTE_ORIGINS).describe("Where the list comes from. `source` makes it an estimate"),
  count: z.int().describe("How many writing routes the service has"),
  unreached: z.array(
    z.strictObject({
      route: z.string().describe("The method and the path"),
      isNew: z.boolean().describe("The snapshot lacks it, so it has a question"),
      isMarked: z.literal(true).optional().describe("It has the answer `untested`"),
      isNewlyListed: z.literal(true).optional().describe("With `--since`: the changes add it to the snapshot"),
      code: z.strictObject({ file: z.string(), line: z.int() }).optional().describe("Its declaration or its handler"),
    }),
  ),
  journey: z.string().describe("The journey whose snapshot holds the list"),
  gaps: z.array(z.string()).describe("What the list leaves out, and why a new route may raise no question"),
});

export type RouteList = z.output<typeof routeListSchema>;

export function newRoutesIn(list: RouteList | undefined): RouteList["unreached"] {
  return list?.unreached.filter(({ isNew }) => isNew) ?? [];
}
