/**
 * Classifies the arguments of `init` as a partial target file, saved webhook payloads, or the description of a request.
 */
import { readFile } from "node:fs/promises";
import { Failure } from "../core/fail.ts";
import { isCurl } from "../http/curl/words.ts";
import { isTrafficFile } from "../journeys/recordings/files/traffic-file.ts";
import { ProjectFiles } from "../service/source/project-files.ts";
import { type DraftedRequests, REQUEST_OPTIONS } from "./draft-marks.ts";
import { type GivenTraffic, givenTraffic } from "./given-traffic.ts";
import type { InitOptions } from "./options.ts";
import { type PartialFile, partialAt } from "./partial.ts";
import { isDraft, isUneditedDraft } from "./proposal/target-text.ts";
import { isPayload } from "./requests/payload.ts";
import { withCurl } from "./requests/request-options.ts";

export interface Arguments {
  readonly partial: PartialFile | null;
  /** The paths of the files with webhook payloads. */
  readonly payloads: readonly string[];
  /** Null if the user gave neither recorded traffic nor `--record`. */
  readonly traffic: GivenTraffic | null;
  /** The path or URL of an OpenAPI document. */
  readonly document: string | null;
  /** An argument, an option, or the partial file describes a request. */
  readonly namesRequest: boolean;
}

const DOCUMENT_URL = /\.(json|ya?ml)(\?|$)|api-docs|openapi|swagger|[-/]json$|\/schema\/?(\?|$)/i;

/** Replaces a curl command, or the URL of a request, with the equivalent options. */
export function withoutAddress(
  words: readonly string[],
  options: InitOptions,
): { words: readonly string[]; options: InitOptions } {
  const curlAt = words.findIndex(isCurl);
  if (curlAt >= 0) return { words: words.slice(0, curlAt), options: withCurl(words.slice(curlAt), options) };
  const isDocument = (url: string) => DOCUMENT_URL.test(url) && (options.body === undefined || !!options.request);
  const url = words.find((word) => /^https?:\/\//i.test(word) && !isDocument(word));
  if (url === undefined) return { words, options };
  return { words: words.filter((word) => word !== url), options: withCurl(["curl", "-XPOST", url], options) };
}

export async function argumentsOf(paths: readonly string[], options: InitOptions): Promise<Arguments> {
  const recorded = paths.filter(isTrafficFile);
  const saved = paths.filter(
    (path) => !recorded.includes(path) && isPayload(new ProjectFiles(path.startsWith("/") ? "/" : ".").text(path)),
  );
  const payloads = [...saved, ...(options.webhook ?? [])];
  const { partial, words } = await partialIn(
    paths.filter((word) => !saved.includes(word) && !recorded.includes(word)),
    options,
  );
  const [document = null, second = payloads[0]] = words;
  if (document !== null && second !== undefined)
    throw new Failure(
      "usage",
      `found ${document} and ${second}, expected one document, one URL, payloads, or -- and a curl command`,
    );
  const hasOperations = ["operations", "deliveries"].some((key) => partial?.value[key] !== undefined);
  return {
    partial,
    payloads,
    traffic: givenTraffic(recorded, [...words, ...payloads], partial, options),
    document,
    namesRequest: words.length + payloads.length > 0 || options.request !== undefined || hasOperations,
  };
}

/** What a draft must remember of the requests. Null if there are none, or if they are recorded. */
export function requestsOf({ document, payloads, traffic }: Arguments, options: InitOptions): DraftedRequests | null {
  if (traffic !== null || (document ?? options.request ?? payloads[0]) === undefined) return null;
  const named = Object.entries({ ...options, webhook: payloads }).filter(([name]) => REQUEST_OPTIONS.includes(name));
  return { words: document === null ? [] : [document], options: Object.fromEntries(named) };
}

/**
 * Finds a partial target file in the first two arguments, so before or after a document. If there is none, uses the
 * output file when it is an edited draft, or when `--record` adds to its journeys.
 */
async function partialIn(
  words: readonly string[],
  options: InitOptions,
): Promise<{ partial: PartialFile | null; words: readonly string[] }> {
  for (const [index, word] of words.slice(0, 2).entries()) {
    const partial = await partialAt(word);
    if (partial !== null) return { partial, words: words.toSpliced(index, 1) };
  }
  const path = options.output ?? "target.yaml";
  const text = await readFile(path, "utf8").catch(() => "");
  const isOwn = isDraft(text) ? !isUneditedDraft(text) : options.record && /^journeys:/m.test(text);
  return { partial: isOwn ? await partialAt(path) : null, words };
}
