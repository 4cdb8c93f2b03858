/** The requests from which `init` starts: options, a URL, a curl command, or the operations of an OpenAPI document. */

import { bodyText, headerOf } from "../../api/direct-target.ts";
import { Failure } from "../../core/fail.ts";
import { withoutCredentials } from "../../detect/curl/credentials.ts";
import { isCurl } from "../../detect/curl/words.ts";
import { curlRequest } from "../../detect/curl-request.ts";
import { callerHeaders, givenCandidate } from "../../detect/given-request.ts";
import { USUAL_PLACE } from "../../detect/key-place.ts";
import { needlessByMethod } from "../../detect/proposal/key-need.ts";
import type { Sample } from "../../detect/sample.ts";
import { keepSecret } from "../../model/target/secrets.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { InitChoices, InitSource } from "./init-choices.ts";
import type { Dialog } from "./init-dialog.ts";
import type { InitOptions } from "./init-options.ts";
import { keyPlaceOf, ownCandidates, type PartialFile, partialAt } from "./init-partial.ts";
import { isStartedBy } from "./init-place.ts";

/** Takes a partial target file out of the arguments. It may stand before or after a document. */
export async function partialIn(
  words: readonly string[],
): Promise<{ readonly partial: PartialFile | null; readonly words: readonly string[] }> {
  for (const [index, word] of words.slice(0, 2).entries()) {
    if (isCurl(word)) break;
    const partial = await partialAt(word);
    if (partial !== null) return { partial, words: words.toSpliced(index, 1) };
  }
  return { partial: null, words };
}

/** The operations of a partial file come first. */
export async function initSource(
  words: readonly string[],
  options: InitOptions,
  partial: PartialFile | null,
  dialog: Dialog,
): Promise<InitSource> {
  const given = await initChoicesOf(options);
  const choices = { ...given, key: given.key ?? (partial && keyPlaceOf(partial.value)) };
  const own = partial === null ? [] : ownCandidates(partial, choices.key);
  const [first = "", second] = words;
  const isDocument = first !== "" && second === undefined && !isCurl(first) && !/^https?:\/\//i.test(first);
  if (isDocument) {
    const isStarted = isStartedBy(options, partial);
    const urls = options.url ?? [partial?.value["urls"] ?? []].flat().map(String);
    const hasCallers = Object.keys(mapIn(partial?.value, ["callers"])).length > 0;
    // Its libraries take long to load.
    const { fromDocument } = await import("./init-document.ts");
    return fromDocument(first, choices, { isStarted, urls, own, hasCallers }, dialog);
  }
  if (words.length === 0 && choices.requests.length === 0 && own[0] !== undefined)
    return {
      candidates: own,
      caller: { headers: callerHeaders(choices.headers, own[0].key) },
      origin: null,
      notes: [],
    };
  const source = fromWords(words, choices);
  const added = source.candidates.filter(({ line }) => !own.some((one) => one.line === line));
  return { ...source, candidates: [...own, ...added] };
}

function fromWords(words: readonly string[], choices: InitChoices): InitSource {
  const [first, second] = words;
  if (first !== undefined && isCurl(first)) return fromCurl(words, choices);
  if (second !== undefined)
    throw new Failure(
      "usage",
      `found ${words.length} arguments, expected one document, one URL, or -- and a curl command`,
    );
  if (first === undefined) {
    if (choices.requests.length > 0) return fromSample({ method: "", path: "", headers: {}, body: "" }, choices, null);
    throw new Failure(
      "usage",
      "found no request, expected an OpenAPI document, `operations` in a partial target file, --request 'POST /orders', or -- and a curl command",
    );
  }
  if (choices.body === null && /\.(json|ya?ml)$|api-docs/i.test(first)) {
    throw new Failure(
      "usage",
      "found the URL of a document, expected a file: init downloads nothing, so save the document first",
    );
  }
  return fromCurl(["curl", "-XPOST", first], choices);
}

function fromCurl(words: readonly string[], choices: InitChoices): InitSource {
  const { sample: pasted, origin } = curlRequest(words);
  const keyHeader = choices.key !== null && "header" in choices.key ? choices.key.header : "";
  const { sample, moved } = withoutCredentials(pasted, process.env, keyHeader);
  // The trial reads them as a run will.
  for (const { name, value } of moved) process.env[name] = value;
  keepSecret(moved.map(({ value }) => value));
  const source = fromSample(sample, choices, origin);
  const notes = moved.map(({ name, place }) => `the file holds no credentials: set ${name} to ${place} before a run`);
  return { ...source, notes: [...notes, ...source.notes] };
}

async function initChoicesOf({
  request = [],
  body,
  header = [],
  keyHeader,
  keyField,
}: InitOptions): Promise<InitChoices> {
  const requests = request.map((line) => {
    const [, method, path] = /^([A-Za-z]+) +(\/\S*)$/.exec(line.trim()) ?? [];
    if (method !== undefined && path !== undefined) return { method: method.toUpperCase(), path };
    throw new Failure(
      "usage",
      `--request: found ${line || "nothing"}, expected a method and a path such as 'POST /orders'`,
    );
  });
  const inBody = keyField === undefined ? null : { body: keyField.replace(/^\/?/, "/") };
  return {
    requests,
    body: body === undefined ? null : await bodyText(body),
    headers: Object.fromEntries(header.map(headerOf).map(([name, value]) => [name.toLowerCase(), value])),
    key: keyHeader === undefined ? inBody : { header: keyHeader },
  };
}

function fromSample(given: Sample, choices: InitChoices, origin: string | null): InitSource {
  const sample = { ...given, headers: { ...given.headers, ...choices.headers }, body: choices.body ?? given.body };
  const samples =
    choices.requests.length === 0 ? [sample] : choices.requests.map((request) => ({ ...sample, ...request }));
  const reads = samples.filter(({ method }) => /^(GET|HEAD|OPTIONS)$/.test(method));
  const candidates = samples.filter((one) => !reads.includes(one)).map((one) => givenCandidate(one, choices.key));
  return {
    candidates,
    caller: { headers: callerHeaders(sample.headers, candidates[0]?.key ?? USUAL_PLACE) },
    origin,
    notes: reads.map(
      ({ method, path }) =>
        `${method} ${path.replace(/\?.*/, "")} needs no key: ${needlessByMethod({ method, path: "" })}`,
    ),
  };
}
