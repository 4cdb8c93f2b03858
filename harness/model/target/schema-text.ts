/** Parts of schemas that describe text: JSON pointers, paths, and headers. A `title` completes the message "found …, expected …". */

import { z } from "zod";
import { isPattern, isValidPattern } from "../../core/field.ts";

type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };
export const json: z.ZodType<Json> = z
  .lazy(() => z.union([z.null(), z.boolean(), z.number(), z.string(), z.array(json), z.record(z.string(), json)]))
  .meta({ id: "json", title: "a JSON value" });
export const jsonObject = z.record(z.string(), json);

/** A schema for text that matches a pattern. `title` describes the pattern in error messages. */
export function text(pattern: RegExp, title: string): z.ZodString {
  return z.string().regex(pattern).meta({ title });
}
/** A JSON pointer (RFC 6901). The empty pointer, which means the whole document, is not allowed. */
export const pointer = text(/^(\/([^/~]|~[01])*)+$/, "a JSON pointer such as /amount");
/** Locates a value by a JSON pointer, or by a regular expression with one group. See field.ts. */
export const field = z
  .string()
  .regex(/^(\/([^/~]|~[01])*)+$|^(?!\/)[\s\S]*\(/)
  .refine((one) => !isPattern(one) || isValidPattern(one))
  .meta({ title: "a JSON pointer such as /amount, or a pattern with one group such as <amount>(.*?)</amount>" });
export const route = text(/^[A-Z]+ \/[!-~]*$/, "a method and a path such as GET /health");
/** A route of a dependency. Also accepts `DATA`, the only route of the SMTP mock. */
export const calledRoute = text(
  /^([A-Z]+ \/[!-~]*|DATA)$/,
  "a method and a path such as GET /health, or DATA for mail",
);
export const headerName = text(/^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/, "a header name such as x-tenant");
export const headerValue = text(/^[\t\x20-\x7e\x80-\x9f\xa1-\xff]*$/, "a header value of Latin characters on one line");
export const headers = z.record(headerName, headerValue).meta({ title: "a map of headers" });

export const path = text(/^\/[!-~]*$/, "a path such as /orders, without a host, and with %20 for a space");
