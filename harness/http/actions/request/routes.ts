/** Classifies a recorded request by its method, path, and fields, for example as a write or a login. */

import { fieldText } from "../../../core/field.ts";
import { secretsInPath } from "../../../model/target/path-secrets.ts";
import { PASSWORD_FIELD } from "../../../model/text/secret-names.ts";
import { isLoginPath } from "../../samples/route-words.ts";
import { leavesIn, nameAt, operationName, type Sample } from "../../samples/sample.ts";

export function isWrite(request: Sample): boolean {
  return request.method !== "GET" && !/^\s*(query\b|\{)/.test(queryOf(request));
}

/** Whether the request is a sign-up or a login. */
export function isAboutAccount(request: Sample): boolean {
  const has = (name: RegExp): boolean => leavesIn(request.body).some(({ pointer }) => name.test(nameAt(pointer)));
  // Excludes requests with an amount, because a payment may ask for the password too.
  return request.method === "POST" && ((has(PASSWORD_FIELD) && !has(/amount/i)) || isLogin(request));
}

export function isLogin(request: Sample): boolean {
  return request.method === "POST" && isLoginPath(request.path, mutationOf(request));
}

/** The request's route, such as `POST /wallets/{id}/deposits`. Requests with the same route are one operation. */
export function lineOf(request: Sample): string {
  const segments = pathOf(request).split("/");
  const tokens = secretsInPath(request.path).map(({ value }) => value);
  const path = segments
    .map((one) => (tokens.includes(one) || /[{@]|.{32}|^(?!v\d+$|\D+\d$).*\d/.test(one) ? "{id}" : one))
    .join("/");
  return [request.method, path, mutationOf(request)].filter(Boolean).join(" ");
}

export function nameOf(request: Sample): string {
  return operationName(mutationOf(request) ?? lineOf(request).replace(/^\w+ /, ""));
}

export function pathOf({ path }: Pick<Sample, "path">): string {
  return path.replace(/\?.*/, "");
}

function mutationOf(request: Sample): string | undefined {
  return /^\s*mutation\b[^{]*\{\s*(\w+)/.exec(queryOf(request))?.[1];
}

/** The GraphQL query, or an empty string for other requests. */
function queryOf({ body }: Sample): string {
  return fieldText(body, "/query") ?? "";
}
