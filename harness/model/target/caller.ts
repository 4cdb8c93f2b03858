/**
 * The schema of `callers`, the users who send requests: their headers, their login, and the setup before their first
 * operation.
 */

import { z } from "zod";
import { field, headers, path, text } from "./schema-text.ts";
import { setup, setupRequest } from "./setup.ts";

export const BEARER_HEADER = "authorization: Bearer ${token}";

const loginRequest = setupRequest.extend({
  path: path.optional().describe("The path of the request"),
  url: z
    .url({ protocol: /^https?$/ })
    .meta({ title: "a URL such as http://localhost:8080/token" })
    .optional()
    .describe("The URL of another server, instead of `path`. A host outside loopback needs `--allow-host`"),
});

const login = z.strictObject({
  request: loginRequest.describe("The request that returns a token"),
  cookie: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The name of the session cookie, instead of `token`. Requests get all cookies of the login. In a `header` of your own, ${token} is the value of this cookie",
    ),
  token: field.default("/access_token").describe("Where the token is in the response"),
  expires: field
    .optional()
    .describe(
      "Where the response says for how many seconds the token is valid, such as /expires_in. It is renewed in time, and after a 401",
    ),
  header: text(/^[!#$%&'*+.^_`|~0-9A-Za-z-]+:.*\$\{token\}/, "a header with ${token}")
    .default(BEARER_HEADER)
    .describe("The header that carries the token"),
});

export const caller = z.strictObject({
  headers: headers
    .default({})
    .describe(
      "The headers that identify this user. Secrets in them appear in no output. ${env:NAME} takes a value from the environment",
    ),
  login: login.optional().describe("How this user gets a token. It logs in once in each environment"),
  setup: setup
    .optional()
    .describe(
      "What must exist before this user's first operation, such as an account. ${account} in the path or the body of an operation becomes the value of `setup.account`",
    ),
  also: z
    .array(z.strictObject({ headers: headers.describe("Other headers that identify the same account") }))
    .min(1)
    .optional()
    .describe(
      "Further credentials of the same account, such as a second token. A retry with any of them must get the first response",
    ),
});

export type Login = z.output<typeof login>;
