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
    "For an API that returns errors with a 2xx status: the field and values that mean success, such as `{ pointer: /code, success: [0] }`. Default: detected, unless you write `none`",
  );

export type EnvelopeSetting = z.output<typeof envelopeSetting>;
