/**
 * The schema of `operations` in a target file: each operation's request, its variants, and how to make its handler slow
 * or failing.
 */

import { z } from "zod";
import { answers, status, statuses } from "./contract.ts";
import { pending } from "./job.ts";
import { field, headers, json, jsonObject, path, text } from "./schema-text.ts";
import { setup } from "./setup.ts";
import { signSchema } from "./signature.ts";

/** The default statuses with which a service is expected to reject an invalid body. */
export const INVALID_STATUSES: readonly number[] = [400, 422];

/**
 * A variant of the request body: either replacement fields, or the whole body as `raw` text for formatting that YAML
 * would not preserve.
 */
export const variation = z
  .union([z.strictObject({ raw: z.string() }), jsonObject])
  .meta({ title: "a map of fields that replace those of the body, or { raw: text }" });

export const condition = z.strictObject({
  headers: headers.describe(
    "Request headers that ask for this behaviour. The service must ignore them when it compares payloads",
  ),
});
export const slow = condition.extend({
  ms: z.int().min(20).max(5_000).describe("How long the handler takes then, in milliseconds"),
});

/** A separate rule checks operation names, because zod would not validate the values under a wrong name. */
export const operationName = { pattern: "^[a-z0-9-]+$", title: "a name of lower-case letters, digits and dashes" };

const operationKeys = z.strictObject({
  setup: setup
    .optional()
    .describe(
      "Requests that run anew for each operation, outside of faults and measurements. They create the object that it acts on: ${payment} in the path, headers, or body becomes the value of `setup.payment`",
    ),
  request: z
    .strictObject({
      method: z
        .enum(["POST", "PUT", "PATCH", "DELETE", "GET"])
        .default("POST")
        .describe("The method of the request. `GET` only with `once` or `scheduled`, or for a member of `related`"),
      path: path.describe("The path of the request. It may contain ${operation}, like the body"),
      headers: headers.optional().describe("Headers in addition to those of the user"),
      body: z
        .union([z.string(), jsonObject])
        .optional()
        .describe("JSON, or the whole body as text. ${operation} becomes a value that is unique to the operation"),
      form: jsonObject
        .optional()
        .describe(
          "The body as the fields of a form, instead of `body`. A field inside another one is sent as `card[number]`",
        ),
    })
    .meta({ title: "a map with path, or `command` in its place" })
    .describe("The request that a client sends for this operation"),
  command: text(/\S/, "a shell command such as node run.js")
    .optional()
    .describe(
      "Instead of `request`: a shell command that processes all pending items and exits, as a cron job does. It is always `scheduled`, and runs as a replica does: in its folder and sandbox, with `start.env`. Exit code 0 is a success, and after any other end it runs again. A run may take 60 s, or `start.readyMs` and `--timeout` together if that is longer. Its output is in `commands.log`. It needs `start.command`, and takes no placeholders",
    ),
  once: z
    .string()
    .meta({ title: "the name of a step of `setup`, such as `once: invoice`" })
    .optional()
    .describe(
      "For a request without a key: it takes effect once for each object. The name of the step of `setup` that makes the object, or `operation` if ${operation} names it",
    ),
  scheduled: z
    .boolean()
    .meta({ title: "true, and no schedule: Idemproof starts each run itself" })
    .optional()
    .describe(
      "`true`: the operation processes all pending items, as a cron job does. Its `setup` must create one such item",
    ),
  caller: z
    .string()
    .optional()
    .describe(
      "The user from `callers` who sends this operation, if it has `once` or `scheduled` or is in a group. Default: the first user, who also sends each `setup`",
    ),
  success: z.array(status).min(1).default([200, 201, 202, 204]).describe("Statuses that acknowledge the operation"),
  pending: pending
    .optional()
    .describe("For an operation that finishes after its response: how to find its job, and when the job has ended"),
  outcome: z
    .union([z.array(field), z.record(field, json)])
    .meta({ title: "a list of JSON pointers such as /amount, or a map of them" })
    .default([])
    .describe(
      "Fields in which another value makes a different request: a list of JSON pointers, or a map from each pointer to another valid value. XML and other text have patterns instead, such as `<amount>(.*?)</amount>`",
    ),
  equal: z.array(variation).default([]).describe("Other spellings of the body that mean the same request"),
  different: z
    .array(z.tuple([variation, variation]))
    .meta({ title: "a list of pairs" })
    .default([])
    .describe("Pairs of bodies that look alike but mean two different requests"),
  invalid: variation.optional().describe("A body that the service must refuse as invalid"),
  invalidStatus: statuses
    .default([...INVALID_STATUSES])
    .describe("The statuses with which the service refuses the `invalid` body, each with or without an error code"),
  compensated: variation
    .optional()
    .describe(
      "A body that fails by design after its charge, such as a booking that is sold out. It ends in a final refusal or a failed job, and its charge must be refunded exactly once",
    ),
  refused: answers
    .optional()
    .describe(
      "Responses that refuse the request although their status is one of `success`, such as `{ status: 200, pointer: /userErrors/0 }` or `{ status: 200, pointer: /ok, value: false }`. An error of GraphQL or JSON-RPC needs no entry",
    ),
  query: text(/^[!"$->@-~]+$/, "a query without its question mark, such as channel=phone")
    .optional()
    .describe("A query string that turns this request into a different one"),
  slow: slow.optional().describe("How to make the handler slow"),
  fails: condition.optional().describe("How to make the handler fail with a 5xx before it has any effect"),
  downstream: z
    .boolean()
    .default(false)
    .describe("`true`: the handler calls Idemproof's payment processor at ${processor}"),
  failpoints: condition
    .extend({
      phases: z
        .array(text(/^[a-z][a-z-]*$/, "a phase such as claimed"))
        .min(1)
        .describe("The phases at which the service asks, in the order of an operation"),
    })
    .optional()
    .describe(
      "For a service with test hooks: at certain phases of an operation, it asks the URL in ${failpoints} what to do. `headers` turn this on for a request. ${phases} in them becomes the phases with a possible fault, separated by spaces",
    ),
  sign: signSchema.optional().describe("How each request is signed, if the service verifies that"),
  baseline: z
    .strictObject({
      path: path.optional().describe("The path to use instead of `request.path`"),
      headers: headers.optional().describe("Headers in addition to those of the request"),
    })
    .optional()
    .describe("For `bench`: how to reach the same operation without its idempotency code"),
  large: z
    .strictObject({
      path: path.optional().describe("The path to use instead of `request.path`"),
      headers: headers.optional().describe("Headers in addition to those of the request"),
      body: jsonObject.optional().describe("Fields that replace those of the body"),
    })
    .optional()
    .describe(
      "For `bench`: how to get a large response from the same operation, to measure storage with small and large responses",
    ),
  answer: z
    .record(z.string(), field)
    .meta({ title: "a map of JSON pointers" })
    .optional()
    .describe(
      "Which field of the response must equal which column of the effects: a map from column names to JSON pointers or patterns. Default: fields at the top level with the name of a column",
    ),
});

/** Only the published JSON schema needs this `oneOf`. The reader converts a `command` into a `request`. */
export const operation = operationKeys.meta({
  title: "a map with request",
  required: [],
  oneOf: [{ required: ["request"] }, { required: ["command"] }],
});
