/** Collects the requests that `init` tries. They come from options, a URL, a curl command, or an OpenAPI document. */

import { bodyText, headersIn } from "../../api/target/direct-target.ts";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { connectionOptions, curlRequest } from "../../http/curl/curl-request.ts";
import { flagOf } from "../../http/curl/options.ts";
import { isCurl } from "../../http/curl/words.ts";
import { USUAL_PLACE } from "../../http/samples/key-place.ts";
import { nameAt, type Sample } from "../../http/samples/sample.ts";
import { callerHeaders, givenCandidate } from "../../operations/detect/given-request.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Arguments } from "../arguments.ts";
import type { Dialog } from "../dialog.ts";
import { GivenSecrets } from "../given-secrets.ts";
import { isDeclaredKeyless } from "../keyless/try-keyless.ts";
import type { InitOptions } from "../options.ts";
import { commandNamesIn, keyPlaceOf, ownCandidates, type PartialFile } from "../partial.ts";
import { scheduledJobsIn } from "../project/scheduled-jobs.ts";
import { needlessByMethod } from "../proposal/key-need.ts";
import type { Given } from "../proposal/proposal.ts";
import type { DatabaseCheck } from "../start/database-check.ts";
import type { InitChoices, InitSource } from "./choices.ts";

const NO_REQUEST =
  "found no OpenAPI document and no POST route, expected a request to test: add --request 'POST /orders' --body '{\"amount\": 100}', or write it below `operations`";

/** Reads the requests that the user gave. The operations of a partial target file come first in the result. */
export async function initSource(
  given: Arguments,
  options: InitOptions,
  isStarted: boolean,
  dialog: Dialog,
): Promise<InitSource> {
  const { words, partial } = given;
  const { choices, known } = await contextOf(partial, options, isStarted);
  const { own } = known;
  const [first = ""] = words;
  if (given.isDocument) {
    // Imported lazily, because their libraries are slow to load.
    const [{ fromDocument }, { documentAt }, { readDocument }] = await Promise.all([
      import("../openapi/document.ts"),
      import("../openapi/download.ts"),
      import("../../service/openapi/document.ts"),
    ]);
    const isUrl = /^https?:\/\//i.test(first);
    const document = await (isUrl ? documentAt(first, options.allowHost ?? []) : readDocument(first));
    return fromDocument({ ...document, title: isUrl ? "the document" : first }, choices, known, dialog);
  }
  if (words.length === 0 && choices.requests.length === 0 && own[0] !== undefined)
    return {
      candidates: own,
      caller: { headers: callerHeaders(choices.headers, own[0].key) },
      origin: null,
      notes: [],
    };
  // If a curl line lacks the key that the file's operations use, its route may take no key.
  const isUnkeyed =
    isStarted && isCurl(first) && own.some((one) => !isDeclaredKeyless(one)) && !showsKey(words, choices);
  const isChosen = (options.keyHeader ?? options.keyField) !== undefined;
  const source = fromWords(words, isUnkeyed && !isChosen ? { ...choices, key: null } : choices);
  const added = source.candidates.filter(({ line }) => !own.some((one) => one.line === line));
  return { ...source, candidates: [...own, ...added] };
}

function showsKey(words: readonly string[], { key }: InitChoices): boolean {
  if (key === null || "path" in key) return true;
  return words
    .join(" ")
    .toLowerCase()
    .includes(("header" in key ? key.header : nameAt(key.body)).toLowerCase());
}

/** Finds requests to test when the user has named none. */
export async function foundSource(
  given: Given,
  files: ProjectFiles,
  { partial, traffic }: Arguments,
  { options, dialog, check }: { options: InitOptions; dialog: Dialog; check: DatabaseCheck },
): Promise<InitSource> {
  const { choices, known } = await contextOf(partial, options, "start" in given.place);
  if (traffic !== null) {
    const { trafficSource } = await import("../templates/traffic.ts");
    return trafficSource(given, traffic, { options, choices, files, check, own: known.own });
  }
  const [{ fromDocument }, { discovered }] = await Promise.all([
    import("../openapi/document.ts"),
    import("../guessing/discovery.ts"),
  ]);
  const { users, caller, isGuessed, ...document } = await discovered(
    given,
    files,
    { ...options, headers: choices.headers },
    dialog,
    check,
  );
  const found = isGuessed ? "guessed" : "served";
  if (!isGuessed || Object.keys(mapIn(document.root, ["paths"])).length > 0) {
    process.stderr.write(`took the operations from ${document.title}\n`);
    const hasCallers = known.hasCallers || users !== null || caller !== null;
    const hasJobs = known.isStarted && commandNamesIn(given.own).length === 0 && scheduledJobsIn(files).length > 0;
    const source = await fromDocument(document, choices, { ...known, hasCallers, hasJobs }, dialog);
    return { ...source, ...(caller && { caller }), found, users };
  }
  const line = await dialog.text("Which request takes a key, such as POST /orders?", "");
  if (line === "" && commandNamesIn(given.own).length > 0)
    return { candidates: [], caller: { headers: choices.headers }, origin: null, notes: [] };
  if (line === "") throw new Failure("usage", NO_REQUEST);
  const body = options.body ?? (await dialog.text("Its body?", "{}"));
  const secrets = new GivenSecrets();
  const typed = await secrets.outOfOptions({ request: [line.replace(/^\//, "POST /")], body });
  const source = fromWords([], await initChoicesOf({ ...options, ...typed }));
  return { ...source, notes: [...secrets.notes(), ...source.notes], found };
}

/** Reads the webhook's route from `--request` or from a URL argument. */
export function webhookRoute(
  { words: [url] }: Arguments,
  { request = [] }: InitOptions,
): { route?: string; origin?: string } {
  if (url === undefined) return request[0] === undefined ? {} : { route: requestOf(request[0]).path };
  if (!URL.canParse(url))
    throw new Failure("usage", `found ${url} beside a webhook payload, expected the URL of the webhook`);
  return { route: new URL(url).pathname, origin: new URL(url).origin };
}

async function contextOf(partial: PartialFile | null, options: InitOptions, isStarted: boolean) {
  const given = await initChoicesOf(options);
  const choices = { ...given, key: given.key ?? (partial && keyPlaceOf(partial.value)) };
  const own = partial === null ? [] : ownCandidates(partial, choices.key);
  const urls = options.url ?? [partial?.value["urls"] ?? []].flat().map(String);
  const hasCallers = Object.keys(mapIn(partial?.value, ["callers"])).some(
    (name) => Object.keys(mapIn(partial?.value, ["callers", name])).length > 0,
  );
  return { choices, known: { isStarted, urls, own, hasCallers } };
}

function fromWords(words: readonly string[], choices: InitChoices): InitSource {
  const [first, second] = words;
  if (first !== undefined && isCurl(first)) return fromCurl(words, choices);
  if (second !== undefined)
    throw new Failure(
      "usage",
      `found ${words.length} arguments, expected one document, one URL, or -- and a curl command`,
    );
  if (first === undefined) return fromSample({ method: "", path: "", headers: {}, body: "" }, choices, null);
  return fromCurl(["curl", "-XPOST", first], choices);
}

function fromCurl(words: readonly string[], choices: InitChoices): InitSource {
  const { sample: pasted, origin } = curlRequest(words);
  const ignored = connectionOptions(words).map(flagOf).join(", ");
  if (ignored)
    warn(
      `warning: a target file cannot hold ${ignored} of the curl command. \`run --curl\` takes certificates, proxies, and -L`,
    );
  const keyHeader = choices.key !== null && "header" in choices.key ? choices.key.header : "";
  const secrets = new GivenSecrets();
  const source = fromSample(secrets.outOfRequest(pasted, keyHeader), choices, origin);
  return { ...source, notes: [...secrets.notes(), ...source.notes] };
}

async function initChoicesOf({
  request = [],
  body,
  header = [],
  keyHeader,
  keyField,
}: InitOptions): Promise<InitChoices> {
  const requests = request.map(requestOf);
  const inBody = keyField === undefined ? null : { body: keyField.replace(/^\/?/, "/") };
  return {
    requests,
    body: body === undefined ? null : await bodyText(body),
    headers: Object.fromEntries(Object.entries(headersIn(header)).map(([name, value]) => [name.toLowerCase(), value])),
    key: keyHeader === undefined ? inBody : { header: keyHeader },
  };
}

function requestOf(line: string): InitChoices["requests"][number] {
  const [, method, path] = /^([A-Za-z]+) +(\/\S*)$/.exec(line.trim()) ?? [];
  if (method !== undefined && path !== undefined) return { method: method.toUpperCase(), path };
  throw new Failure(
    "usage",
    `--request: found ${line || "nothing"}, expected a method and a path such as 'POST /orders'`,
  );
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
