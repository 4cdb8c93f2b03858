/**
 * The schema of a client file. It says how to start the client under test, and how the mock API responds. The
 * descriptions are published in `docs/reference/client-file.md`.
 */
import { z } from "zod";
import { type Contract, contractOverridesSchema, LEVELS, status } from "../target/contract.ts";
import { headers, json, pointer, route, text } from "../target/schema-text.ts";

/** The client invariants in report order. Each has a file of that name in `clients/judge/invariants/`. */
export const CLIENT_INVARIANT_IDS = [
  "key-is-sent",
  "one-key-per-operation",
  "one-operation-per-key",
  "outcome-is-told",
  "in-progress-is-not-failure",
  "final-answers-are-final",
  "key-is-unguessable",
  "retry-after-is-obeyed",
  "retries-back-off",
] as const;

/** The results that a client program can report for its operation. */
export const TOLD = ["succeeded", "failed", "unknown"] as const;
export type Told = (typeof TOLD)[number];

const pattern = z.string().superRefine((source, context) => {
  try {
    new RegExp(source);
  } catch {
    context.addIssue({ code: "custom", params: { expected: "a regular expression" } });
  }
});

const PLACES = ["header", "body", "pointer", "graphql", "query", "path"] as const;

const place = z
  .strictObject({
    header: text(/^[\w-]+$/, "a header name")
      .optional()
      .describe("The header that holds the key"),
    body: pointer.optional().describe("The body field that holds the key. In a form, `/a/b` is the field `a[b]`"),
    pointer: pointer.optional().describe("Another name for `body`"),
    graphql: text(/^\$?\w+(\.\w+)*$/, "a variable such as idempotencyKey or input.key")
      .optional()
      .describe("The GraphQL variable that holds the key"),
    query: z.string().min(1).optional().describe("The query parameter that holds the key"),
    path: pattern.optional().describe("A regular expression whose first group finds the key in the path"),
    pattern: pattern
      .optional()
      .describe(
        "A regular expression whose first group extracts the key from the header or field. If `key` has no other setting, the expression searches the whole body",
      ),
  })
  .superRefine((given, context) => {
    const named = PLACES.filter((name) => given[name] !== undefined);
    if (named.length === 1 || (named.length === 0 && given.pattern !== undefined)) return;
    context.addIssue({ code: "custom", params: { expected: "exactly one of header, body, graphql, query, path" } });
  });

/** Where a request carries a value. */
export type Place = z.output<typeof place>;

const content = z.strictObject({ headers: headers.optional(), body: json.optional() });
const response = content
  .extend({ status: status.min(200).optional() })
  .meta({ title: "a map of status, headers, body" });
const errorResponse = content.meta({ title: "a map of headers, body" });

export type ScriptedResponse = z.output<typeof response>;

export const clientSchema = z.strictObject({
  name: z.string().min(1).optional().describe("The name in reports. Default: the command"),
  command: z
    .string()
    .min(1)
    .optional()
    .describe("The shell command that starts the client, in this file's folder. A command after `--` overrides it"),
  env: z
    .record(
      text(/^[A-Za-z_]\w*$/, "the name of a variable"),
      z.union([z.string(), z.number(), z.boolean()]).meta({ title: "a text or a number" }),
    )
    .meta({ title: "a map of variables" })
    .default({})
    .describe("Additional environment variables for the client"),
  contract: z
    .union([z.string(), contractOverridesSchema])
    .optional()
    .describe("What the API promises about its keys. Default: `strict`"),
  key: place.optional().describe("Where a request carries its key. Default: where the contract puts it"),
  operation: place
    .optional()
    .describe("Where a request has a business id, such as an order number. Requests with the same id count as retries"),
  ignore: z
    .array(pointer)
    .default([])
    .describe("Fields of the body or the query that the API does not compare, such as a signature"),
  outcome: z
    .strictObject({
      exit: z
        .record(text(/^\d{1,3}$/, "an exit code"), z.enum(TOLD))
        .meta({ title: "a map from exit codes to succeeded, failed, or unknown" })
        .optional()
        .describe("The meaning of each exit code. `failed` means that nothing took effect"),
      output: z
        .partialRecord(z.enum(TOLD), pattern)
        .meta({ title: "a map from succeeded, failed, or unknown to regular expressions" })
        .optional()
        .describe(
          "Patterns for the lines in which the client prints its result. The last matching line decides, and overrides the exit code",
        ),
    })
    .optional()
    .describe("How the client reports its result. Default: exit code 0 is a success, and other codes are errors"),
  success: z
    .array(z.int().min(200).max(299).meta({ title: "a status from 200 to 299" }))
    .min(1)
    .meta({ title: "a list of statuses such as [201]" })
    .default([201])
    .describe("The statuses of a success. The mock returns the first one"),
  answers: z
    .strictObject({
      success: response
        .optional()
        .describe("The success response. Default: the request's fields, an `id`, and `status: succeeded`"),
      error: errorResponse.optional().describe("The template for all error responses"),
      conflict: errorResponse.optional().describe('The "still in progress" response. Default: `error`'),
      refusal: response.optional().describe("The response that the client must not retry. Default: `error`"),
    })
    .default({})
    .describe(
      "Templates for the mock's responses. They can contain `${id}`, `${key}`, `${status}`, `${code}`, and `${message}`",
    ),
  paths: z
    .record(route, response)
    .meta({ title: "a map from routes such as POST /oauth/token to status, headers, body" })
    .default({})
    .describe("Requests with a fixed response. They get no faults and are not judged. `*` in a path matches any text"),
  addresses: z
    .array(text(/^\w+$/, "a name such as files"))
    .max(20)
    .default([])
    .describe(
      "Names for additional ports of the mock. The name `files` defines `${url.files}`, `${host.files}`, and `${port.files}`",
    ),
  tls: z
    .boolean()
    .default(false)
    .describe("`true`: the mock uses HTTPS. `${ca}` is the CA certificate that the client must trust"),
  slowMs: z
    .int()
    .min(1)
    .max(600_000)
    .default(5_500)
    .describe("How long a slow response takes. Choose a time longer than the client's timeout"),
  levels: z
    .partialRecord(z.enum(CLIENT_INVARIANT_IDS), z.enum(LEVELS))
    .meta({ title: "a map from invariants to must, should, or info" })
    .default({})
    .describe("Lowers the level of a check so that it cannot fail the run, as in `{ retries-back-off: should }`"),
});

export type ClientFile = z.output<typeof clientSchema>;

/** A client file with its resolved contract and key location. */
export interface DescribedClient {
  readonly file: ClientFile;
  readonly directory: string;
  readonly contract: Contract;
  readonly key: Place;
}
