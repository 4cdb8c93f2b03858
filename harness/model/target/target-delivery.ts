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
      "Instead of `webhook`: the queue from which the service takes the message. ${amqp} in `start.env` names the broker. The service makes the queue before it is ready",
    ),
  id: z
    .union([pointer, z.strictObject({ header: headerName.describe("The header that holds the id") })])
    .meta({ title: "a JSON pointer such as /id, or a header such as { header: x-event-id }" })
    .optional()
    .describe(
      "Where the id of the message is: at a JSON pointer of the body, or in a header, as in `{ header: x-event-id }`. Every delivery of a message has the same id. Default for a queue: the property `messageId`",
    ),
  headers: headers
    .optional()
    .describe("Headers of the request or the message. They can use the same placeholders as `body`"),
  body: jsonObject.describe(
    "The message. ${message} becomes its id, and ${operation} a value that is unique to the message. A webhook with the header `content-type: application/x-www-form-urlencoded` sends it as a form",
  ),
  setup: setup
    .optional()
    .describe(
      "Requests that make what each message is about, as for an operation. A member of a group uses the setup of that group",
    ),
  sign: signSchema.optional().describe("How the sender signs the message"),
  slow: slow.optional().describe("How to make the handler slow"),
  fails: condition.optional().describe("How to make the handler fail with a 5xx before it has any effect"),
});
