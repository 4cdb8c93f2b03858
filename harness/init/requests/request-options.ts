/** Reads the options that describe a request. A curl command and a URL become such options first. */

import { bodyText, headersIn } from "../../api/target/direct-target.ts";
import { Failure } from "../../core/fail.ts";
import { withField } from "../../core/field.ts";
import { warn } from "../../core/warning.ts";
import { connectionOptions, curlRequest } from "../../http/curl/curl-request.ts";
import { flagOf } from "../../http/curl/options.ts";
import { lowerCased } from "../../http/headers.ts";
import { type KeyPlace, USUAL_PLACE } from "../../http/samples/key-place.ts";
import type { Sample } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import { keyIn, withBody } from "../../operations/detect/given-request.ts";
import type { InitOptions } from "../options.ts";
import { EMPTY_PLAN, exactRequest, type Plan } from "./plan.ts";

export interface Choices {
  readonly requests: readonly Pick<Sample, "method" | "path">[];
  readonly body: string | null;
  /** Header names are in lower case. */
  readonly headers: Headers;
  readonly key: KeyPlace | null;
}

const USUAL_TYPE = /^application\/(json|x-www-form-urlencoded)\s*(;|$)/i;

/** Expands a curl command into the equivalent options. Options that the user also gave take precedence. */
export function withCurl(words: readonly string[], options: InitOptions): InitOptions {
  const { sample, origin } = curlRequest(words);
  const ignored = connectionOptions(words).map(flagOf).join(", ");
  if (ignored)
    warn(
      `warning: a target file cannot hold ${ignored} of the curl command. \`run --curl\` takes certificates, proxies, and -L`,
    );
  const own = lowerCased(headersIn(options.header ?? []));
  const pasted = Object.entries(sample.headers).filter(([name]) => !(name in own));
  return {
    origin,
    request: [`${sample.method} ${sample.path}`],
    ...(sample.body !== "" && { body: sample.body }),
    ...options,
    header: [...pasted.map(([name, value]) => `${name}: ${value}`), ...(options.header ?? [])],
  };
}

export async function choicesOf(options: InitOptions): Promise<Choices> {
  const { request = [], body, header = [], keyHeader, keyField } = options;
  const inBody = keyField === undefined ? null : { body: keyField.replace(/^\/?/, "/") };
  return {
    requests: request.map(routeIn),
    body: body === undefined ? null : await bodyText(body),
    headers: Object.fromEntries(Object.entries(headersIn(header)).map(([name, value]) => [name.toLowerCase(), value])),
    key: keyHeader === undefined ? inBody : { header: keyHeader },
  };
}

function routeIn(line: string): Choices["requests"][number] {
  const [, method, path] = /^([A-Za-z]+) +(\/\S*)$/.exec(line.trim()) ?? [];
  if (method !== undefined && path !== undefined) return { method: method.toUpperCase(), path };
  throw new Failure(
    "usage",
    `--request: found ${line || "nothing"}, expected a method and a path such as 'POST /orders'`,
  );
}

/** The requests of `--request`. One that shows no idempotency key gets the usual header, as in `run --url`. */
export function givenPlan({ requests, body, headers: all, key }: Choices): Plan {
  const headers = Object.entries(all).filter(([name, value]) => name !== "content-type" || !USUAL_TYPE.test(value));
  const samples = requests.map((one) =>
    withBody({ ...one, headers: Object.fromEntries(headers), body: "" }, body ?? ""),
  );
  const reads = samples.filter(({ method }) => /^(GET|HEAD|OPTIONS)$/.test(method));
  return {
    ...EMPTY_PLAN,
    requests: samples
      .filter((sample) => !reads.includes(sample))
      .map((sample) => exactRequest([withKey(sample, key ?? keyIn(sample) ?? USUAL_PLACE)])),
    notes: reads.map(({ method, path }) => `${method} ${path.replace(/\?.*/, "")} only reads, so it needs no key`),
  };
}

/** Writes `${key}` at the place of the idempotency key, so that each request gets a new one. */
export function withKey(sample: Sample, place: KeyPlace | null): Sample {
  if (place === null || "path" in place) return sample;
  if ("body" in place) return { ...sample, body: withField(sample.body || "{}", place.body, "${key}") };
  const value = place.quoted ? '"${key}"' : "${key}";
  return { ...sample, headers: { ...sample.headers, [place.header.toLowerCase()]: value } };
}
