/** Reads the source of the requests before the service starts, so that a bad file fails early. */

import { Failure } from "../../core/fail.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import type { Arguments } from "../arguments.ts";
import type { InitOptions } from "../options.ts";
import { keyPlaceOf } from "../partial.ts";
import type { Given } from "../proposal/proposal.ts";
import { type Payload, readPayload, webhookRequest } from "./payload.ts";
import { EMPTY_PLAN, type Plan } from "./plan.ts";
import { type Choices, choicesOf, givenPlan } from "./request-options.ts";

export interface Source {
  readonly choices: Choices;
  readonly payloads: readonly Payload[];
  /** Null if the user has named no request. `init` then looks for the service's own document. */
  readonly plan: Plan | null;
}

const NO_REQUEST = `found no OpenAPI document, expected requests to test: add --record-command '<your test>', a HAR, Postman, or .http file, or --request 'POST /orders' --body '{"amount": 100}'`;

/** `urls` are those of a running service, and undefined if `init` starts the service. */
export async function sourceOf(
  { document, payloads: paths, partial }: Arguments,
  options: InitOptions,
  files: ProjectFiles,
  urls: readonly string[] | undefined,
): Promise<Source> {
  const given = await choicesOf(options);
  const choices = { ...given, key: given.key ?? (partial && keyPlaceOf(partial.value)) };
  const payloads = await Promise.all(paths.map((path) => readPayload(path, files, choices.requests[0]?.path)));
  if (payloads.length > 0) {
    const requests = payloads.map((payload) => webhookRequest(payload, choices.headers));
    return { choices, payloads, plan: { ...EMPTY_PLAN, requests } };
  }
  if (document === null) return { choices, payloads, plan: choices.requests.length > 0 ? givenPlan(choices) : null };
  const [{ namedDocument }, { documentPlan }] = await documentReaders();
  const plan = documentPlan(await namedDocument(document, options.allowHost ?? []), { ...choices, urls });
  return { choices, payloads, plan };
}

/** The plan of the source, or else that of the document of the service at `url`. */
export async function planAt(
  url: URL,
  source: Source,
  given: Given,
  files: ProjectFiles,
  signal: AbortSignal,
): Promise<Plan> {
  if (source.plan !== null) return source.plan;
  const [{ ownDocument }, { documentPlan }] = await documentReaders();
  const document = await ownDocument(url, files, given, signal);
  if (document === null) throw new Failure("usage", NO_REQUEST);
  return documentPlan(document, { ...source.choices, urls: "start" in given.place ? undefined : [url.href] });
}

/** Imported lazily, because their libraries are slow to load. */
function documentReaders() {
  return Promise.all([import("../openapi/find-document.ts"), import("../openapi/document.ts")]);
}
