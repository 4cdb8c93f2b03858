/**
 * Builds the mock API's responses for a client under test. They use the client file's format, or a default that most
 * libraries can parse.
 */
import { STATUS_CODES } from "node:http";
import { parseJson, stepsOf } from "../../core/json.ts";
import { filledIn } from "../../core/placeholder.ts";
import type { ClientFile, ScriptedResponse } from "../../model/client/client.ts";
import type { ResponsePattern } from "../../model/target/contract.ts";
import type { KeyedRequest } from "./keyed-request.ts";
import type { Incoming, Reply } from "./processor-server.ts";

type Names = Readonly<Record<string, string>>;

const ERRORS = {
  key_missing: ["idempotency_error", "The request needs an idempotency key."],
  key_malformed: ["idempotency_error", "The idempotency key is empty, too long, or not in the required format."],
  key_reused: ["idempotency_error", "The idempotency key was used for another request."],
  idempotency_key_in_use: ["idempotency_error", "A request with this idempotency key is still in progress."],
  refused: ["invalid_request_error", "The request is refused. A retry will not change that."],
  not_found: ["invalid_request_error", "There is no such object."],
  rate_limit: ["rate_limit_error", "Too many requests."],
  unavailable: ["api_error", "The service is unavailable."],
  internal: ["api_error", "An internal error occurred."],
} as const;

export type ErrorCode = keyof typeof ERRORS;

export function gatewayReply(status: number): Reply {
  return {
    status,
    headers: { "content-type": "text/html" },
    body: `<html><h1>${status} ${STATUS_CODES[status]}</h1></html>`,
  };
}

export function successReply({ answers, success }: ClientFile, request: KeyedRequest, id: string): Reply {
  const { incoming, text, key } = request;
  const isForm = /urlencoded/.test(incoming.headers["content-type"] ?? "");
  const sent = parseJson(text) ?? (isForm ? Object.fromEntries(new URLSearchParams(text)) : null);
  const body = { ...(typeof sent === "object" && sent), id, status: "succeeded" };
  const reply = replyOf(answers.success, success[0] ?? 201, body, { id, key: key ?? "" });
  return { ...reply, headers: { location: `${incoming.path.replace(/\/$/, "")}/${id}`, ...reply.headers } };
}

/**
 * Builds an error response. `pattern` gives the status, and any body value by which the contract identifies this error.
 */
export function errorReply(
  { answers }: ClientFile,
  code: ErrorCode,
  pattern: ResponsePattern,
  key: string | null,
): Reply {
  const [type, message] = ERRORS[code];
  const own = code === "idempotency_key_in_use" ? answers.conflict : code === "refused" ? answers.refusal : undefined;
  const body = { error: { type, code, message }, ...markOf(pattern) };
  return replyOf({ ...answers.error, ...own }, pattern.status, body, { code, message, key: key ?? "" });
}

/** The fixed response that `paths` of the client file has for a request, or null. */
export function scriptedReply({ paths }: ClientFile, { method, path }: Incoming, names: Names): Reply | null {
  for (const [route, response] of Object.entries(paths)) {
    const pattern = route.replace(/[.+?^${}()|[\]\\]/g, "\\$&").replaceAll("*", ".*");
    if (new RegExp(`^${pattern}$`).test(`${method} ${path}`)) return replyOf(response, 200, {}, names);
  }
  return null;
}

/**
 * Builds a replay from the first response, with the status and any error code that the contract specifies for replays.
 */
export function replayOf(first: Reply, pattern: number | ResponsePattern): Reply {
  if (typeof pattern === "number") return { ...first, status: pattern };
  const body = { ...Object(parseJson(String(first.body))), ...markOf(pattern) };
  return { ...first, status: pattern.status, body: JSON.stringify(body) };
}

export function withHeader(reply: Reply, name: string, value: string): Reply {
  return { ...reply, headers: { ...reply.headers, [name.toLowerCase()]: value } };
}

function markOf(pattern: ResponsePattern): object {
  if (!("pointer" in pattern) || pattern.pointer === undefined) return {};
  return Object(
    stepsOf(pattern.pointer).reduceRight<unknown>((inner, name) => ({ [name]: inner }), pattern.value ?? ""),
  );
}

function replyOf(given: ScriptedResponse | undefined, usualStatus: number, usualBody: object, names: Names): Reply {
  const { status = usualStatus, headers = {}, body } = given ?? {};
  const fill = (text: string): string => filledIn(text, { ...names, status: String(status) });
  const filled = (_: string, value: unknown): unknown => (typeof value === "string" ? fill(value) : value);
  const json = body === undefined ? JSON.stringify(usualBody) : JSON.stringify(body, filled);
  const text = typeof body === "string" ? fill(body) : json;
  const own = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), fill(value)]);
  const type = parseJson(text) === undefined ? "text/plain" : "application/json";
  return { status, headers: { "content-type": type, ...Object.fromEntries(own) }, body: status === 204 ? "" : text };
}
