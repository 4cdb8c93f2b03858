/** The requests from which `init` starts: options, a URL, a curl command, or the operations of an OpenAPI document. */

import { bodyText, headerOf } from "../../api/direct-target.ts";
import { Failure } from "../../core/fail.ts";
import { curlRequest } from "../../detect/curl-request.ts";
import { callerHeaders, givenCandidate } from "../../detect/given-request.ts";
import { USUAL_PLACE } from "../../detect/key-place.ts";
import { needlessByMethod } from "../../detect/proposal/key-need.ts";
import type { Sample } from "../../detect/sample.ts";
import type { Dialog } from "./init-dialog.ts";
import type { InitOptions } from "./init-options.ts";
import type { InitSource, Wishes } from "./init-wishes.ts";

export async function initSource(words: readonly string[], options: InitOptions, dialog: Dialog): Promise<InitSource> {
  const [first, second] = words;
  const wishes = await wishesOf(options);
  if (first !== undefined && /^\s*curl(\s|$)/.test(first)) {
    const { sample, origin } = curlRequest(words);
    return fromSample(sample, wishes, origin);
  }
  if (second !== undefined)
    throw new Failure(
      "usage",
      `found ${words.length} arguments, expected one document, one URL, or -- and a curl command`,
    );
  if (first === undefined) {
    if (wishes.requests.length > 0) return fromSample({ method: "", path: "", headers: {}, body: "" }, wishes, null);
    throw new Failure(
      "usage",
      "found no request, expected an OpenAPI document, --request 'POST /orders', or -- and a curl command",
    );
  }
  // The parser takes long to load.
  if (!/^https?:\/\//i.test(first))
    return (await import("./init-document.ts")).fromDocument(first, wishes, options, dialog);
  if (wishes.body === null && /\.(json|ya?ml)$|api-docs/i.test(first)) {
    throw new Failure(
      "usage",
      "found the URL of a document, expected a file: init downloads nothing, so save the document first",
    );
  }
  const { sample, origin } = curlRequest(["curl", "-XPOST", first]);
  return fromSample(sample, wishes, origin);
}

async function wishesOf({ request = [], body, header = [], keyHeader, keyField }: InitOptions): Promise<Wishes> {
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

function fromSample(given: Sample, wishes: Wishes, origin: string | null): InitSource {
  const sample = { ...given, headers: { ...given.headers, ...wishes.headers }, body: wishes.body ?? given.body };
  const samples =
    wishes.requests.length === 0 ? [sample] : wishes.requests.map((request) => ({ ...sample, ...request }));
  const reads = samples.filter(({ method }) => /^(GET|HEAD|OPTIONS)$/.test(method));
  const candidates = samples.filter((one) => !reads.includes(one)).map((one) => givenCandidate(one, wishes.key));
  return {
    candidates,
    caller: { headers: callerHeaders(sample.headers, candidates[0]?.key ?? USUAL_PLACE) },
    origin,
    notes: reads.map(
      ({ method, path }) => `${method} ${path.replace(/\?.*/, "")} needs no key: ${needlessByMethod(method)}`,
    ),
  };
}
