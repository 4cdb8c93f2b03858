/** The callers of a target: who they are, how they log in, and what must exist before their first operation. */
import { z } from "zod";
import { field, headers, jsonObject, path, text } from "./schema-text.ts";

const callerRequest = z.strictObject({
  method: z.enum(["GET", "POST", "PUT", "PATCH"]).default("POST").describe("The method of the request"),
  path: path.describe("The path of the request"),
  headers: headers.optional().describe("Headers of the request"),
  body: z.union([z.string(), jsonObject]).optional().describe("JSON, or the whole body as text"),
  form: jsonObject.optional().describe("The body as the fields of a form, instead of `body`"),
});

const login = z.strictObject({
  request: callerRequest.describe("The request that returns a token"),
  token: field.default("/access_token").describe("Where the token stands in the answer"),
  expires: field
    .optional()
    .describe(
      "Where the answer says for how many seconds the token is valid, such as /expires_in. It is renewed in time, and after a 401",
    ),
  header: text(/^[!#$%&'*+.^_`|~0-9A-Za-z-]+:.*\$\{token\}/, "a header with ${token}")
    .default("authorization: Bearer ${token}")
    .describe("The header that carries the token"),
});

const setup = z
  .record(
    text(/^[A-Za-z_]\w*$/, "a name such as account"),
    z.strictObject({
      request: callerRequest.describe("The request that makes it"),
      value: field.describe("Where the value stands in the answer"),
    }),
  )
  .meta({ title: "a map of requests" });

export const caller = z.strictObject({
  headers: headers
    .default({})
    .describe(
      "The headers that identify this caller. Secrets in them appear in no output. ${env:NAME} takes a value from the environment",
    ),
  login: login.optional().describe("How this caller gets a token. Every copy of the target is asked for one"),
  setup: setup
    .optional()
    .describe(
      "What must exist before this caller's first operation, such as an account. ${account} in the path or the body of an operation becomes the value of `setup.account`",
    ),
  also: z
    .array(z.strictObject({ headers: headers.describe("Other headers that identify the same account") }))
    .min(1)
    .optional()
    .describe("Further credentials of the same account, such as a second token. A key belongs to the account"),
});

export type CallerRequest = z.output<typeof callerRequest>;
export type Login = z.output<typeof login>;
