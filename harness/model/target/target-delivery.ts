/** `deliveries` in a target file: the webhooks and messages that a target receives. */
import { z } from "zod";
import { headerName, headers, jsonObject, pointer, text } from "./schema-text.ts";
import { setup } from "./setup.ts";
import { signSchema } from "./signature.ts";
import { condition, slow } from "./target-operation.ts";

export const delivery = z.strictObject({
  webhook: text(/^POST \/[!-~]*$/, "POST and a path such as POST /hooks/payments")
    .optional()
    .describe("Where the service receives the webhook"),
  queue: text(/^[!-~]{1,255}$/, "the name of a queue such as orders")
    .optional()
    .describe(
      "Instead of `webhook`: the queue that the service consumes, on the broker ${amqp}. The service must declare the queue before it is ready",
    ),
  id: z
    .union([pointer, z.strictObject({ header: headerName.describe("The header that holds the id") })])
    .meta({ title: "a JSON pointer such as /id, or a header such as { header: x-event-id }" })
    .optional()
    .describe(
      "Where the message has its id, which every delivery repeats. Default for a queue: the property `messageId`",
    ),
  headers: headers.optional().describe("Headers of the request or message, with the same placeholders as `body`"),
  body: jsonObject.describe(
    "The message. ${message} becomes its id, and ${operation} a value unique to the message. A webhook with the header `content-type: application/x-www-form-urlencoded` sends it as a form",
  ),
  setup: setup
    .optional()
    .describe(
      "Requests that create the object that each message refers to. In a `related` group, the group's `setup` applies instead",
    ),
  sign: signSchema.optional().describe("How the sender signs the message"),
  slow: slow.optional().describe("Your service's test hook that makes the handler slow"),
  fails: condition.optional().describe("Your service's test hook that returns a 5xx before any effect"),
});
