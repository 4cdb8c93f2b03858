/**
 * Handles the mock routes that the target file declares. A call gets a fixed response, or is forwarded to the user's
 * own mock server.
 */

import { messageOf } from "../../core/fail.ts";
import { filledIn } from "../../core/placeholder.ts";
import { bodyFields, fieldText } from "../../model/client/request-fields.ts";
import { movesMoney } from "../../model/run/outbound.ts";
import type { DependencyFile, FixedReply } from "../../model/target/target-dependencies.ts";
import { forwarded } from "../processor/forward.ts";
import { type Incoming, jsonReply, type Reply } from "../processor/processor-server.ts";
import { documentedHandler } from "./documented-routes.ts";
import { type Executed, type Handler, newId, type Preset } from "./preset.ts";

/** The timeout for a forwarded call. It is longer than the timeouts of the target's own clients. */
const FORWARD_MS = 30_000;

type Target = Pick<Incoming, "method" | "path">;

/** Returns null if neither the target file nor the preset has this route. */
export function handlerOf(file: DependencyFile, preset: Preset, request: Incoming, text: string): Handler | null {
  const ofPreset = preset.handlerFor(request, text);
  const handler =
    fixedHandler(file, request, ofPreset?.noun ?? "call") ??
    ofPreset ??
    documentedHandler(file, request, text) ??
    forwardHandler(file, request);
  if (handler === null) return null;
  const isSafe = file.safe.some((pattern) => matches(pattern, request)) || isRead(request, text);
  return isSafe ? { ...handler, noun: null } : handler;
}

/** The method and the path, with `*` for each part that looks like an id. */
export function routeOf({ method, path }: Target): string {
  const isId = (part: string): boolean => /\d|@|%40/.test(part) && !/^(v\d\w*|\d{4}-\d\d(-\d\d)?|oauth2)$/.test(part);
  const parts = path.split("/").map((part) => (isId(part) ? "*" : part));
  return `${method} ${parts.join("/")}`;
}

export function isRead({ method, headers }: Incoming, text: string): boolean {
  if (["GET", "HEAD", "OPTIONS"].includes(method)) return true;
  const graphql = text.includes("query") ? fieldText(bodyFields(text, headers["content-type"] ?? ""), "/query") : null;
  return /^\s*(query\b[^{]*)?\{/.test(graphql ?? "");
}

/** Whether a route pattern of the target file matches a recorded route, in which ids are already masked. */
export function covers(pattern: string, route: string): boolean {
  const targetOf = (text: string): Target => ({ method: text.replace(/ .*/s, ""), path: text.replace(/^\S* ?/, "") });
  return (
    pattern === route ||
    matches(pattern, targetOf(route)) ||
    routeOf(targetOf(pattern)) === route.replaceAll(/\{\w+\}/g, "*")
  );
}

function matches(pattern: string, { method, path }: Target): boolean {
  const parts = pattern.split(/\*|\{\w+\}/).map((part) => part.replace(/\W/g, "\\$&"));
  return new RegExp(`^${parts.join(".*")}$`).test(`${method} ${path}`);
}

/**
 * Handles a route listed in `respond`. `noun` comes from the preset, so a route that moves money there still counts as
 * such.
 */
function fixedHandler(file: DependencyFile, request: Incoming, noun: string): Handler | null {
  const [pattern, response] = responseTo(file, request) ?? [];
  if (pattern === undefined || response === undefined) return null;
  const execute = (): Executed => fixedReply(response, newId("id"));
  // For a wildcard such as `POST /*`, use the real route, so that each route is counted separately.
  return {
    route: pattern.includes("*") ? routeOf(request) : pattern,
    noun: movesMoney({ noun }) ? noun : "call",
    execute,
  };
}

/** Finds the first fixed response in the target file's `respond` that matches the request. */
export function responseTo({ respond = {} }: DependencyFile, request: Target) {
  return Object.entries(respond).find(([pattern]) => matches(pattern, request));
}

export function fixedReply({ status, headers, body = "" }: FixedReply, id: string): Executed {
  const fill = (text: string): string => filledIn(text, { id });
  const own = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), fill(value)]);
  const type = typeof body === "string" ? "text/plain" : "application/json";
  const text = status === 204 ? "" : fill(typeof body === "string" ? body : JSON.stringify(body));
  const reply = { status, headers: { "content-type": type, ...Object.fromEntries(own) }, body: text };
  return { result: resultOf(status), id, reply };
}

function forwardHandler({ forward }: DependencyFile, request: Incoming): Handler | null {
  if (forward === undefined) return null;
  const execute = async (): Promise<Executed> => executedBy(await forwardedReply(forward, request));
  return { route: routeOf(request), noun: "call", isForwarded: true, execute };
}

export function forwardedReply(url: string, request: Incoming): Promise<Reply> {
  return forwarded(new URL(url), request, AbortSignal.timeout(FORWARD_MS)).catch((error: unknown) =>
    jsonReply(502, { error: `Idemproof could not forward the call: ${messageOf(error)}` }),
  );
}

export function executedBy(reply: Reply): Executed {
  return { result: resultOf(reply.status), reply };
}

function resultOf(status: number): Executed["result"] {
  if (status === 402) return "declined";
  return status >= 500 ? "failed" : status >= 400 ? "refused" : "executed";
}
