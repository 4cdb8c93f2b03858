/**
 * Classifies the arguments of `init` as a partial target file, saved webhook payloads, or the description of a request.
 */
import { readFile } from "node:fs/promises";
import { isCurl } from "../http/curl/words.ts";
import { isTrafficFile } from "../journeys/recordings/files/traffic-file.ts";
import { ProjectFiles } from "../service/source/project-files.ts";
import { type GivenTraffic, givenTraffic } from "./given-traffic.ts";
import type { InitOptions } from "./options.ts";
import { type PartialFile, partialAt, requestNamesIn } from "./partial.ts";
import { isDraft, isUneditedDraft } from "./proposal/target-text.ts";
import { isPayload } from "./webhooks/payload.ts";

export interface Arguments {
  readonly partial: PartialFile | null;
  /** The paths of the files with webhook payloads. */
  readonly payloads: readonly string[];
  /** Null if the user gave neither recorded traffic nor `--record`. */
  readonly traffic: GivenTraffic | null;
  /** The remaining arguments: an OpenAPI document, a URL, or a curl command. */
  readonly words: readonly string[];
  readonly isDocument: boolean;
  readonly namesRequest: boolean;
  /** The arguments give the URL of a running service. */
  readonly namesService: boolean;
}

const DOCUMENT_URL = /\.(json|ya?ml)(\?|$)|api-docs|openapi|swagger|[-/]json$|\/schema\/?(\?|$)/i;

export async function argumentsOf(all: readonly string[], options: InitOptions): Promise<Arguments> {
  const curlAt = all.findIndex(isCurl);
  const paths = curlAt < 0 ? all : all.slice(0, curlAt);
  const recorded = paths.filter(isTrafficFile);
  const saved = paths.filter(
    (path) => !recorded.includes(path) && isPayload(new ProjectFiles(path.startsWith("/") ? "/" : ".").text(path)),
  );
  const payloads = [...saved, ...(options.webhook ?? [])];
  const { partial, words } = await partialIn(
    all.filter((word) => !saved.includes(word) && !recorded.includes(word)),
    options,
  );
  const [first = "", second] = words;
  const isUrl = /^https?:\/\//i.test(first);
  const isAlone = first !== "" && second === undefined && !isCurl(first);
  const isDocument =
    isAlone && (!isUrl || (DOCUMENT_URL.test(first) && (options.body === undefined || !!options.request)));
  const hasOperations = requestNamesIn(partial?.value).length > 0;
  return {
    partial,
    payloads,
    traffic: givenTraffic(recorded, [...words, ...payloads], partial, options),
    words,
    isDocument,
    namesRequest: words.length + payloads.length > 0 || options.request !== undefined || hasOperations,
    namesService: (options.url ?? partial?.value["urls"]) !== undefined || (words.length > 0 && !isDocument),
  };
}

/**
 * Finds a partial target file in the first two arguments, so before or after a document. If there is none, uses the
 * output file when it is an edited draft, or when `--record` adds to its journeys.
 */
async function partialIn(
  words: readonly string[],
  options: InitOptions,
): Promise<Pick<Arguments, "partial" | "words">> {
  for (const [index, word] of words.slice(0, 2).entries()) {
    if (isCurl(word)) break;
    const partial = await partialAt(word);
    if (partial !== null) return { partial, words: words.toSpliced(index, 1) };
  }
  const path = options.output ?? "target.yaml";
  const text = await readFile(path, "utf8").catch(() => "");
  const isOwn = isDraft(text) ? !isUneditedDraft(text) : options.record && /^journeys:/m.test(text);
  return { partial: isOwn ? await partialAt(path) : null, words };
}
