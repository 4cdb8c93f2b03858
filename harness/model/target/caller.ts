/**
 * The schema of `callers`, the users who send requests: their headers, their login, and the setup before their first
 * operation.
 */

import { z } from "zod";
import { field, headers, path, text } from "./schema-text.ts";
import { setup, setupRequest } from "./setup.ts";

export const BEARER_HEADER = "authorization: Bearer ${token}";

const loginRequest = setupRequest.extend({
  path: path.optional().describe("The request's path"),
  url: z
    .url({ protocol: /^https?$/ })
    .meta({ title: "a URL such as http://localhost:8080/token" })
    .optional()
    .describe("The URL of another server, instead of `path`. A remote host needs `--allow-host`"),
});

const login = z.strictObject({
  request: loginRequest.describe("The request that returns a token"),
  cookie: z
    .string()
    .min(1)
    .optional()
    .describe(
      "Instead of `token`: the name of the session cookie. Later requests send all cookies of the login. In `login.header`, ${token} is this cookie's value",
    ),
  token: field.default("/access_token").describe("Where the token is in the response"),
  expires: field
    .optional()
    .describe(
      "The response field with the token's lifetime in seconds, such as /expires_in. Idemproof logs in again before the token expires, and after a 401",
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
  login: login.optional().describe("How this user gets a token, once for each environment"),
  setup: setup
    .optional()
    .describe(
      "Steps that create what this user needs first, such as an account. If a step is named `account`, an operation can use its value as ${account}",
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
