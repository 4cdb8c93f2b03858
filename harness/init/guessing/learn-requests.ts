/**
 * Completes an OpenAPI document by sending its requests to a service that `init` has started with temporary data. This
 * is needed because paths and bodies from the code are guesses, and a generated document often lacks examples and
 * responses.
 */
import { Failure } from "../../core/fail.ts";
import { isMap, parseJson } from "../../core/json.ts";
import {
  isCredentialHeader,
  isKeyField,
  isKeyHeader,
  placeInWords,
  placeNamedIn,
  USUAL_PLACE,
} from "../../http/samples/key-place.ts";
import { looksScheduled } from "../../http/samples/route-words.ts";
import { leavesIn, nameAt, ranked, type Sample, type Written } from "../../http/samples/sample.ts";
import type { Traffic } from "../../http/traffic.ts";
import type { Headers } from "../../model/target/operation.ts";
import { Client, type Exchange } from "../../operations/detect/client.ts";
import { withoutKey } from "../../operations/detect/given-request.ts";
import { listOf, literal } from "../../service/openapi/document.ts";
import { exampleOf } from "../../service/openapi/schema.ts";
import { isAboutAccounts } from "../openapi/accounts.ts";
import { bodiesOf } from "../openapi/bodies.ts";
import { isDestructive } from "../openapi/meaning.ts";
import { successOf, type Write, writesOf } from "../openapi/operations.ts";
import { requestFor } from "../openapi/request.ts";
import { draftTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { corrected } from "./corrections.ts";
import type { Documented } from "./documented-requests.ts";

const WRITES_MAX = 16;
const CORRECTIONS_MAX = 10;

export interface Hints {
  readonly documented: readonly Documented[];
  /** The code refuses requests when funds or stock run out. This matters because a run sends hundreds of requests. */
  readonly hasLimits: boolean;
  readonly hasKeyHeader: boolean;
}

interface Tried {
  readonly sample: Sample;
  readonly exchange: Exchange;
}

/**
 * Updates the document `root` in place. Resolves to a description of the first refusal if no request passed
 * authentication.
 */
export async function learnRequests(
  traffic: Traffic,
  given: Given,
  root: Written,
  hints: Hints,
): Promise<string | null> {
  const writes = writesOf(root).filter(
    (write) =>
      write.method === "POST" && /json/.test(write.type ?? "") && !isDestructive(write) && !isAboutAccounts(write),
  );
  let first: Exchange | undefined;
  for (const write of ranked(writes, ({ key }) => Number(key === null)).slice(0, WRITES_MAX)) {
    const all: Tried[] = [];
    for (const sample of samplesOf(write, hints))
      if (!all.some(({ exchange }) => exchange.isSuccess))
        all.push(...(await tryWithCorrections(traffic, given, write, sample)));
    // Prefers a success, then a valid request that failed. That request may only lack a resource, which a setup creates
    // later.
    const [best] = ranked(all, ({ exchange }) =>
      exchange.isSuccess ? 0 : isInvalid(exchange) || exchange.isError ? 2 : 1,
    );
    if (best === undefined) continue;
    // After 401 or 403, keep the document's own example, because the service has not validated the body.
    if (![401, 403].includes(best.exchange.answer.status) || exampleOf(write.media) === undefined) record(write, best);
    declareKey(write, best.sample, hints);
    // Ignores scheduled routes here, because a scheduler has its own credentials.
    if (!looksScheduled(write.path, true)) first ??= best.exchange;
  }
  return first && [401, 403].includes(first.answer.status) ? `POST ${first.path} got ${first.shown}` : null;
}

/** Returns the requests to try for a route. An example from the project's docs comes first. */
function samplesOf(write: Write, { documented, hasLimits }: Hints): readonly Sample[] {
  const shape = new RegExp(
    `^${write.path
      .replaceAll(/[^\w/{}]/g, ".")
      .replaceAll(/\{.*?\}/g, "[^/]+")
      .replace(/\/$/, "")}/?$`,
  );
  const plain = requestFor(write, bodiesOf(write)[0] ?? "{}", new Map(), true);
  // Also matches by the end of the path, because a README often omits the path prefix.
  const isShort = ({ path }: Documented): boolean => path.length > 1 && write.path.endsWith(path);
  const shown = [...documented.filter(({ path }) => shape.test(path)), ...documented.filter(isShort)].slice(0, 1);
  const samples = shown.map(({ headers, body }) => ({
    ...plain,
    headers: { ...plain.headers, ...ownHeaders(headers) },
    body: literal(JSON.stringify(body)),
  }));
  const small = (body: string): string => body.replaceAll(/("\w*(?:amount|quantity)\w*":"?)[\d.]+/gi, "$11");
  return [...samples, plain].map((one) => (hasLimits ? { ...one, body: small(one.body) } : one));
}

function ownHeaders(headers: Headers): Headers {
  return Object.fromEntries(
    Object.entries(headers).filter(
      ([name]) => !isKeyHeader(name) && !isCredentialHeader(name) && !/request-id|correlation|trace/.test(name),
    ),
  );
}

async function tryWithCorrections(
  traffic: Traffic,
  given: Given,
  write: Write,
  first: Sample,
): Promise<readonly Tried[]> {
  const all: Tried[] = [];
  const tried = new Set<string>();
  let placement = write.key ?? USUAL_PLACE;
  try {
    let client: Client | undefined;
    for (let sample: Sample | null = first; sample !== null && all.length < CORRECTIONS_MAX; ) {
      const target = draftTarget(given, withoutKey(sample, placement), { placement });
      client = client?.for(target) ?? (await Client.open(traffic, target));
      const exchange = await client.send({ operation: `learn-${traffic.sent}` });
      all.push({ sample, exchange });
      const { text } = exchange.answer.body;
      if (!isInvalid(exchange) && !exchange.isError && !/\bx-\w+-id\b/i.test(exchange.shown)) break;
      const named = write.key === null ? placeNamedIn(text, true) : null;
      if (named !== null && placeInWords(named) !== placeInWords(placement)) placement = named;
      else sample = corrected(sample, exchange.isError ? "" : text, tried);
    }
  } catch (error) {
    // Ignores the failure here. It occurs again when `init` tries the operation, and is reported then.
    if (!(error instanceof Failure) || error.code === "target-lost") throw error;
  }
  return all;
}

function isInvalid({ answer, shown }: Exchange): boolean {
  return [400, 422].includes(answer.status) && !/insufficient|not found|not exist|unknown account/i.test(shown);
}

/** Writes the tried request and the schema of its response into the document. */
function record(write: Write, { sample, exchange }: Tried): void {
  const { operation, media, parameters } = write;
  Object.assign(media, { example: parseJson(sample.body.replaceAll("$${", "${")) });
  const headers = Object.entries(sample.headers).map(([name, example]) => ({
    name: parameters.find((one) => String(one["name"]).toLowerCase() === name)?.["name"] ?? name,
    in: "header",
    required: true,
    example,
  }));
  Object.assign(operation, { parameters: [...listOf(operation["parameters"]), ...headers] });
  if (!exchange.isSuccess || successOf(write).fields.length > 0) return;
  const schema = schemaOf(parseJson(exchange.answer.body.text));
  Object.assign(operation, {
    responses: { [exchange.answer.status]: { content: { "application/json": { schema } } } },
  });
}

function declareKey({ media }: Write, { body }: Sample, { hasKeyHeader }: Hints): void {
  const field = leavesIn(body).find(({ pointer }) => !hasKeyHeader && isKeyField(pointer.slice(1)));
  if (field === undefined) return;
  const properties = { [nameAt(field.pointer)]: { type: "string", description: "The idempotency key" } };
  Object.assign(media, { schema: { allOf: [media["schema"] ?? {}, { properties }] } });
}

function schemaOf(value: unknown): Written {
  if (!isMap(value)) return {};
  return { properties: Object.fromEntries(Object.entries(value).map(([name, one]) => [name, schemaOf(one)])) };
}
