/** The setting `envelope` of a target file, which replaces the experiment that finds how the service says no. */

import { z } from "zod";

export const envelopeSetting = z
  .union([
    z.literal("none"),
    z.strictObject({
      pointer: z
        .string()
        .regex(/^\//, "a JSON pointer such as /code")
        .describe("The field of a response that tells a success from a refusal"),
      success: z
        .array(z.union([z.string(), z.number().transform(String), z.boolean().transform(String)]))
        .meta({ title: "a list of values" })
        .describe("Its values in a success. `[]`: a success lacks the field"),
    }),
  ])
  .describe(
    "How a 2xx response shows a success, such as `{ pointer: /code, success: [0] }`. Any other value in that field means no. `none`: look for no such field. Default: an experiment finds the field",
  );

export type EnvelopeSetting = z.output<typeof envelopeSetting>;
