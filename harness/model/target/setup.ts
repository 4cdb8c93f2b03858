/** `setup` in a target file: requests that make what a caller or an operation needs, such as an account or a payment. */
import { z } from "zod";
import { field, headers, jsonObject, path, text } from "./schema-text.ts";

export const setupRequest = z.strictObject({
  method: z.enum(["GET", "POST", "PUT", "PATCH", "DELETE"]).default("POST").describe("The HTTP method"),
  path: path.describe("The request's path"),
  headers: headers.optional().describe("The request's headers"),
  body: z.union([z.string(), jsonObject]).optional().describe("JSON, or the whole body as text"),
  form: jsonObject.optional().describe("Form fields, instead of `body`"),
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
          "Instead of `request`: a shell command that creates the object, with the variables of `start.env`. `value` then refers to the command's output. Only for operations with `once` or `scheduled`",
        ),
      value: field
        .optional()
        .describe(
          "The response field that later requests need, such as `/id`. With `header`: a regular expression that extracts the value from it",
        ),
      header: z
        .string()
        .min(1)
        .optional()
        .describe(
          "The response header that later requests need. Of `location`, the step takes the path's last part by default",
        ),
      more: z
        .record(
          stepName,
          z.strictObject({
            value: field.optional().describe("Where the response body has this value"),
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
        .describe(
          "`true`: the step follows redirects within the service. Default: `true` only if it reads a `value` from the body",
        ),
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
