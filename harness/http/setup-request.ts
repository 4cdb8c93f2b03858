/** Turns a request of a target file or a recording into an HTTP request. */

import type { Headers, HttpRequest } from "../model/target/operation.ts";
import { formText } from "../model/target/payload-form.ts";
import { contentTypeOf, filledBody, filledPath, type Values } from "../model/target/payload-format.ts";
import type { SetupRequest } from "../model/target/setup.ts";
import { lowerCased } from "./headers.ts";

/**
 * Builds a login or setup request, with `values` in its placeholders. Its own headers override the headers in `others`.
 */
export function requestOf(request: SetupRequest, others: Headers, values: Values): HttpRequest {
  const { method, path, headers, body = "", form } = request;
  const content = form ?? body;
  const text = filledBody(typeof content === "string" ? content : JSON.stringify(content), values);
  return {
    method,
    path: filledPath(path, values),
    headers: {
      ...(text !== "" && { "content-type": contentTypeOf(request) }),
      ...lowerCased(others),
      ...lowerCased(headers, values),
    },
    body: form === undefined ? text : formText(text),
  };
}
