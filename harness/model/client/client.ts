/**
 * The schema of a client file. It says how to start the client under test, and how the mock API responds. The
 * descriptions are published in `docs/reference/client-file.md`.
 */
import { z } from "zod";
import { type Contract, contractOverridesSchema, LEVELS, status } from "../target/contract.ts";
import { headers, json, pointer, route, text } from "../target/schema-text.ts";

/** The client invariants in report order. Each has a file of that name in `client/judge/invariants/`. */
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
      .describe("In this header"),
    body: pointer.optional().describe("At this pointer of a JSON body. In a form, `/a/b` is the field `a[b]`"),
    pointer: pointer.optional().describe("Another name for `body`"),
    graphql: text(/^\$?\w+(\.\w+)*$/, "a variable such as idempotencyKey or input.key")
      .optional()
      .describe("In this variable of a GraphQL request"),
    query: z.string().min(1).optional().describe("In this parameter of the query"),
    path: pattern.optional().describe("In the path: the first group of this regular expression"),
    pattern: pattern
      .optional()
      .describe(
        "Only a part of that value: the first group of this regular expression. Without another setting, the expression searches the body",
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
    .describe("Starts the client, in a shell and in the folder of this file. A command after `--` replaces it"),
  env: z
    .record(
      text(/^[A-Za-z_]\w*$/, "the name of a variable"),
      z.union([z.string(), z.number(), z.boolean()]).meta({ title: "a text or a number" }),
    )
    .meta({ title: "a map of variables" })
    .default({})
    .describe("Variables for the client, beside those of your own environment"),
  contract: z
    .union([z.string(), contractOverridesSchema])
    .optional()
    .describe("What the API promises about its keys. Default: `strict`"),
  key: place.optional().describe("Where a request carries its key. Default: where the contract puts it"),
  operation: place.optional().describe("Where a request names its operation, such as the number of an order"),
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
        .describe("What each exit code says. `failed` claims that nothing took effect"),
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
    .describe("The statuses of a success. The server uses the first one"),
  answers: z
    .strictObject({
      success: response.optional().describe("Default: the fields of the request, an `id`, and `status: succeeded`"),
      error: errorResponse.optional().describe("Every response that is not a success"),
      conflict: errorResponse.optional().describe('Replaces `error` for "still in progress"'),
      refusal: response.optional().describe("Replaces `error` for a final refusal"),
    })
    .default({})
    .describe("How responses look. Texts can hold `${id}`, `${key}`, `${status}`, `${code}`, and `${message}`"),
  paths: z
    .record(route, response)
    .meta({ title: "a map from routes such as POST /oauth/token to status, headers, body" })
    .default({})
    .describe("Requests with a fixed response. They get no faults and are not judged. `*` in a path matches any text"),
  addresses: z
    .array(text(/^\w+$/, "a name such as files"))
    .max(20)
    .default([])
    .describe("Further ports of the server. `files` gives `${url.files}`, `${host.files}`, and `${port.files}`"),
  tls: z.boolean().default(false).describe("The server speaks HTTPS. `${ca}` is the file of its test authority"),
  slowMs: z
    .int()
    .min(1)
    .max(600_000)
    .default(5_500)
    .describe("How long a slow response takes. Choose more than the timeout of the client"),
  levels: z
    .partialRecord(z.enum(CLIENT_INVARIANT_IDS), z.enum(LEVELS))
    .meta({ title: "a map from invariants to must, should, or info" })
    .default({})
    .describe("Invariants that must not fail the run, such as `{ retries-back-off: should }`"),
});

export type ClientFile = z.output<typeof clientSchema>;

/** A client file with its resolved contract and key location. */
export interface DescribedClient {
  readonly file: ClientFile;
  readonly directory: string;
  readonly contract: Contract;
  readonly key: Place;
}
