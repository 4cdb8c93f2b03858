/** Plans the requests of an OpenAPI document, and says why it leaves any out. */

import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { type KeyPlace, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { endsWithRoute, segmentsOf } from "../../http/samples/route-words.ts";
import { distinct, type Sample, type Written } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import { withBody } from "../../operations/detect/given-request.ts";
import { type ApiDocument, mapOf } from "../../service/openapi/document.ts";
import { isAccount, type Plan, type Planned, TOKEN } from "../requests/plan.ts";
import { makersOf } from "../requests/references.ts";
import { type Choices, withKey } from "../requests/request-options.ts";
import { hasPassword, withAccount } from "./accounts.ts";
import { bodiesOf } from "./bodies.ts";
import { isDestructive, onlyReads, stageOf } from "./meaning.ts";
import { lineOf, readsOf, returnedBy, type Write, writesOf } from "./operations.ts";
import { pathExamples, requestFor } from "./request.ts";
import { credentialsOf } from "./security.ts";

interface Context extends Choices {
  /** The URLs of a running service. Undefined if `init` starts the service, which then has no real data or users. */
  readonly urls: readonly string[] | undefined;
}

/** Limits the reads, which only look for the ids of seed data. */
const READS_MAX = 20;

export function documentPlan({ root, unread }: ApiDocument, context: Context): Plan {
  // If `--url` has a path, that path is the prefix of every request, so drop the document's base path.
  const hasBase = context.urls?.some((one) => /\/\/[^/]+\/[^?#]/.test(one));
  const writes = writesOf(root).map((write) => (hasBase ? { ...write, path: write.ownPath } : write));
  const named = new Map(context.requests.map((request) => [writeAt(request, writes), request.path]));
  const hasLogin = writes.some((write) => stageFor(write) === "login");
  const headersOf = (write: Write): Headers => ({
    ...credentialsFor(root, write, context, hasLogin),
    ...context.headers,
  });
  const all = new Map(writes.map((write) => [write, plannedFor(write, headersOf(write), named.get(write), context)]));
  const chosen = named.size === 0 ? [...all.values()] : withPreparation([...all.values()], context);
  const leftOut = [...all].flatMap(([write, planned]) => {
    const why = planned.isNamed || !chosen.includes(planned) ? null : whyNotSent(write, planned, chosen, context);
    return why === null ? [] : { line: planned.line, why };
  });
  const reads = readsOf(root).slice(0, READS_MAX);
  const hasKey = context.key !== null || named.size > 0 || writes.some(({ key }) => key !== null);
  return {
    requests: chosen.filter(({ line }) => !leftOut.some((one) => one.line === line)),
    reads: reads.map((read) => withHeaders(requestFor(read, "", null), headersOf(read))),
    leftOut,
    notes: [
      ...(unread.length === 0 ? [] : [`references that were not followed: ${unread.join(", ")}`]),
      ...(hasKey ? [] : ["the document declares no idempotency key. If the service takes one, add --key-header"]),
    ],
    login: writes.map((write) => loginFor(root, write, context)).find(Boolean),
  };
}

/** The operation that `--request` names. Its path may have values in place of parameters. */
function writeAt({ method, path }: Pick<Sample, "method" | "path">, writes: readonly Write[]): Write {
  const fits = (route: string) => segmentsOf(route).length === segmentsOf(path).length && endsWithRoute(path, route);
  const same = writes.filter((one) => one.method === method && (fits(one.path) || fits(one.ownPath)));
  const write = same.find((one) => [one.path, one.ownPath].includes(path)) ?? same[0];
  if (write !== undefined) return write;
  const example = writes[0] ? `, such as ${lineOf(writes[0])}` : "";
  throw new Failure("usage", `--request: found ${method} ${path}, expected an operation of the document${example}`);
}

function stageFor(write: Write): Planned["stage"] {
  return stageOf(write, bodiesOf(write).some(hasPassword));
}

/** `path` is set if the user has named the operation. */
function plannedFor(write: Write, headers: Headers, path: string | undefined, { body, key }: Context): Planned {
  const stage = stageFor(write);
  const isNamed = path !== undefined;
  const isExact = isNamed && body !== null;
  const takesKey = isNamed || (["POST", "PATCH"].includes(write.method) && !isAccount({ stage }));
  const place: KeyPlace | null = write.key ?? (takesKey ? key : null) ?? (isNamed ? USUAL_PLACE : null);
  const own = isNamed && path !== write.ownPath ? { ...write, path } : write;
  const bodies = bodiesOf(write, stage).flatMap((one) => (hasPassword(one) ? withAccount(one) : one));
  const made = isExact
    ? [withKey(withBody(requestFor(own, "", null), body), place)]
    : bodies.map((one) => requestFor(own, one, place));
  // A key that the user gave as a header has a fixed value, so it must not replace `${key}`.
  const keyed = made.map((one) =>
    place && "header" in place ? withKey(withHeaders(one, headers), place) : withHeaders(one, headers),
  );
  const variants = distinct(keyed) as [Sample, ...Sample[]];
  return {
    line: lineOf(write),
    variants,
    stage,
    isNamed,
    isExact,
    examples: pathExamples(write),
    returns: returnedBy(write),
  };
}

function withHeaders(sample: Sample, headers: Headers): Sample {
  return { ...sample, headers: { ...sample.headers, ...headers } };
}

/** The named requests, with those that create their user, their objects, and their funds. */
function withPreparation(all: readonly Planned[], { urls }: Context): readonly Planned[] {
  const needed = new Set(all.filter((one) => one.isNamed || (urls === undefined && isAccount(one))));
  for (const request of needed) for (const maker of makersOf(request, all)) needed.add(maker);
  const funds = (one: Planned) => one.stage === "funding" && makersOf(one, all).some((maker) => needed.has(maker));
  return all.filter((one) => needed.has(one) || (urls === undefined && funds(one)));
}

function whyNotSent(write: Write, planned: Planned, all: readonly Planned[], { urls }: Context): string | null {
  const advice = `To send it, add --request ${shellWord(planned.line)}`;
  if (write.type?.startsWith("multipart/")) return "it is an upload, and init cannot make its body";
  if (onlyReads(write) && !(write.key !== null && "header" in write.key)) return `it seems only to read. ${advice}`;
  if (urls !== undefined && isAccount(planned)) return "init signs up no user at a running service";
  // Without an id, it may empty the whole store or stop the service.
  const hasObject = write.path.includes("{") || makersOf(planned, all).length > 0;
  return isDestructive(write) && (urls !== undefined || !hasObject) ? `it is destructive. ${advice}` : null;
}

/**
 * The headers that identify the user. A service that `init` starts has no real user, so a credential whose variable is
 * not set comes from its sign-up or login.
 */
function credentialsFor(root: Written, write: Write, context: Context, hasLogin: boolean): Headers {
  const { caller } = credentialsOf(root, write);
  const isUndeclared = hasLogin && (write.operation["security"] ?? root["security"]) === undefined;
  const needsToken = "login" in caller || (isUndeclared && !isAccount({ stage: stageFor(write) }));
  const own = Object.entries(mapOf(caller["headers"])).map(([name, value]) => [
    name,
    String(value).replace(/\$\{env:(\w+)\}/, (whole, variable) =>
      context.urls || process.env[variable] ? whole : TOKEN,
    ),
  ]);
  return { ...(needsToken && !context.urls && { authorization: `Bearer ${TOKEN}` }), ...Object.fromEntries(own) };
}

/** The login of OAuth, unless the user gave a token, or `init` has to sign up a user. */
function loginFor(root: Written, write: Write, { urls, headers }: Context): Written | undefined {
  const { caller, variables } = credentialsOf(root, write);
  const isUsable =
    !("authorization" in headers) && (urls !== undefined || variables.every((name) => process.env[name]));
  return isUsable && "login" in caller ? mapOf(caller["login"]) : undefined;
}
