/** `setup` in a target file: requests that make what a caller or an operation needs, such as an account or a payment. */
import { z } from "zod";
import { field, headers, jsonObject, path, text } from "./schema-text.ts";

export const setupRequest = z.strictObject({
  method: z.enum(["GET", "POST", "PUT", "PATCH", "DELETE"]).default("POST").describe("The method of the request"),
  path: path.describe("The path of the request"),
  headers: headers.optional().describe("Headers of the request"),
  body: z.union([z.string(), jsonObject]).optional().describe("JSON, or the whole body as text"),
  form: jsonObject.optional().describe("The body as the fields of a form, instead of `body`"),
});

const stepName = text(/^[A-Za-z_][\w-]*$/, "a name such as account");

export const setup = z
  .record(
    stepName,
    z.strictObject({
      request: setupRequest.describe("The request that creates the object"),
      command: z
        .string()
        .min(1)
        .optional()
        .describe(
          "Instead of `request`, if no route makes the object: a shell command with the variables of `start.env`. `value` reads its output. Only for `once` and `scheduled`",
        ),
      value: field
        .optional()
        .describe(
          "Where the value is in the body of the response, or a pattern for `header`. Leave it out if no later request needs a value",
        ),
      header: z
        .string()
        .min(1)
        .optional()
        .describe("The response header with the value. Without `value`, `location` gives the last part of its path"),
      more: z
        .record(
          stepName,
          z.strictObject({
            value: field.optional().describe("Where this value is in the body of the response"),
            header: z.string().min(1).optional().describe("The response header with this value"),
          }),
        )
        .optional()
        .describe(
          "Further values of the same response, each under its name, such as `{ wallet: { value: /wallet/id } }`",
        ),
      follow: z
        .boolean()
        .optional()
        .describe("Follows redirects to the service itself. Default: only if the step takes a `value` from the body"),
    }),
  )
  .meta({ title: "a map of requests" });

export type SetupRequest = z.output<typeof setupRequest>;
export type Setup = z.output<typeof setup>;

/** Lists the placeholder names that the setup steps define, in order. */
export function valueNamesOf(steps: Setup = {}): readonly string[] {
  return Object.entries(steps).flatMap(([name, { value, header, more = {} }]) => [
    ...((value ?? header) === undefined ? [] : [name]),
    ...Object.keys(more),
  ]);
}
