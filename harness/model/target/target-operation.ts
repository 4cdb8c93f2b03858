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
    "Request headers that enable this hook. The service's comparison of payloads must ignore them",
  ),
});
export const slow = condition.extend({
  ms: z.int().min(20).max(5_000).describe("How long the slowed handler takes"),
});

/** A separate rule checks operation names, because zod would not validate the values under a wrong name. */
export const operationName = { pattern: "^[a-z0-9-]+$", title: "a name of lower-case letters, digits and dashes" };

const operationKeys = z.strictObject({
  setup: setup
    .optional()
    .describe(
      "Requests that create a new object for each operation, such as a payment to capture. Idemproof does not time them or inject faults into them. If a step is named `payment`, the operation uses its value as ${payment}",
    ),
  request: z
    .strictObject({
      method: z
        .enum(["POST", "PUT", "PATCH", "DELETE", "GET"])
        .default("POST")
        .describe("The HTTP method. `GET` needs `once`, `scheduled`, or a group in `related`"),
      path: path.describe("The request's path. It may contain ${operation}, like the body"),
      headers: headers.optional().describe("Headers besides the user's"),
      body: z
        .union([z.string(), jsonObject])
        .optional()
        .describe("JSON, or the whole body as text. ${operation} becomes a value unique to the operation"),
      form: jsonObject.optional().describe("Form fields, instead of `body`. A nested field is sent as `card[number]`"),
    })
    .meta({ title: "a map with path, or `command` in its place" })
    .describe("The request that a client sends"),
  command: text(/\S/, "a shell command such as node run.js")
    .optional()
    .describe(
      "Instead of `request`: a cron command that processes all pending items and exits. It implies `scheduled`, needs `start.command`, and takes no placeholders. It runs in the same folder and sandbox as a replica, with the same variables. Idemproof runs it again unless it exits with 0. Its timeout is `start.readyMs` plus `--timeout`, and at least 60 s. Its output goes to `commands.log`",
    ),
  once: z
    .string()
    .meta({ title: "the name of a step of `setup`, such as `once: invoice`" })
    .optional()
    .describe(
      "The request has no key, but must take effect once per object, such as an invoice. Name the `setup` step that creates the object. If the request itself creates an object named ${operation}, write `once: operation`",
    ),
  scheduled: z
    .boolean()
    .meta({ title: "true, not a cron schedule, because Idemproof starts the job itself" })
    .optional()
    .describe(
      "`true`: the operation processes all pending items, as a cron job does. Its `setup` must create one pending item",
    ),
  caller: z
    .string()
    .optional()
    .describe(
      "The user from `callers` who sends this operation (default: the first). Only for an operation that has `once` or `scheduled`, or is in a `related` group. The first user still sends its `setup` requests",
    ),
  success: z.array(status).min(1).default([200, 201, 202, 204]).describe("The statuses that mean success"),
  pending: pending
    .optional()
    .describe("For an operation that finishes after its response: how to find its job, and when the job has ended"),
  outcome: z
    .union([z.array(field), z.record(field, json)])
    .meta({ title: "a list of JSON pointers such as /amount, or a map of them" })
    .default([])
    .describe(
      "The fields to change when a key is reused with another payload. List them, or give each a second valid value, as in `{ /amount: 2999 }`",
    ),
  equal: z
    .array(variation)
    .default([])
    .describe(
      "Other spellings of the same body, such as `USD` for `usd`. With `contract.fingerprint: canonical`, the service must accept them as retries",
    ),
  different: z
    .array(z.tuple([variation, variation]))
    .meta({ title: "a list of pairs" })
    .default([])
    .describe(
      "Pairs of similar bodies that the service must tell apart, such as two long numbers that round to the same float",
    ),
  invalid: variation.optional().describe("A body that the service must refuse as invalid"),
  invalidStatus: statuses
    .default([...INVALID_STATUSES])
    .describe("The statuses, with optional error codes, that the `invalid` body may get"),
  compensated: variation
    .optional()
    .describe(
      "A body that makes the service charge the customer and then fail, such as a booking for a sold-out event. The service must refund that charge exactly once",
    ),
  refused: answers
    .optional()
    .describe(
      "Responses that are refusals despite a success status, such as `{ status: 200, pointer: /ok, value: false }`. Without `value`, any value matches. GraphQL and JSON-RPC errors need no entry",
    ),
  query: text(/^[!"$->@-~]+$/, "a query without its question mark, such as channel=phone")
    .optional()
    .describe("A query string that changes the meaning of this request"),
  slow: slow.optional().describe("Your service's test hook that makes the handler slow"),
  fails: condition.optional().describe("Your service's test hook that returns a 5xx before any effect"),
  downstream: z
    .boolean()
    .default(false)
    .describe("`true`: the handler calls the mock payment processor at ${processor}"),
  failpoints: condition
    .extend({
      phases: z
        .array(text(/^[a-z][a-z-]*$/, "a phase such as claimed"))
        .min(1)
        .describe("The phases with a hook, in the order that a request reaches them"),
    })
    .optional()
    .describe(
      "Test hooks: at each phase of a request, the service asks the URL in ${failpoints} whether to fail. A phase is a point such as `before-commit`. In `headers`, ${phases} becomes a space-separated list of the phases to report",
    ),
  sign: signSchema.optional().describe("How each request is signed, if the service verifies that"),
  baseline: z
    .strictObject({
      path: path.optional().describe("A path instead of `request.path`"),
      headers: headers.optional().describe("Headers besides the request's"),
    })
    .optional()
    .describe("For `bench`: how to reach the same operation without its idempotency code"),
  large: z
    .strictObject({
      path: path.optional().describe("A path instead of `request.path`"),
      headers: headers.optional().describe("Headers besides the request's"),
      body: jsonObject.optional().describe("Fields that replace those of the body"),
    })
    .optional()
    .describe("For `bench`: how to make this operation return a large response, to measure its storage"),
  answer: z
    .record(z.string(), field)
    .meta({ title: "a map of JSON pointers" })
    .optional()
    .describe(
      "Response fields that must equal columns of `effects`, as in `{ amount: /payment/amount }`. Default: top-level fields that are named like a column",
    ),
});

/** Only the published JSON schema needs this `oneOf`. The reader converts a `command` into a `request`. */
export const operation = operationKeys.meta({
  title: "a map with request",
  required: [],
  oneOf: [{ required: ["request"] }, { required: ["command"] }],
});
