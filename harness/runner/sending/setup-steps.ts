/** Sends the requests of a `setup` one after another, and collects their values. */
import { randomUUID } from "node:crypto";
import { sendOnce } from "../../burst/send-once.ts";
import { Failure } from "../../core/fail.ts";
import { fittedKey } from "../../model/target/contract.ts";
import type { Headers, Responded } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import { isCredential, keepToken } from "../../model/target/secrets.ts";
import type { Setup } from "../../model/target/setup.ts";
import type { Target } from "../../model/target/target.ts";
import { quoted } from "./attempt-headers.ts";
import { type AskOptions, ask, requestOf, responseValue } from "./caller-request.ts";

export interface StepOptions extends AskOptions {
  readonly target: Target;
  /** The key of the steps in the target file, for messages. */
  readonly place: string;
  /** Values that exist before the first step. */
  readonly given: Values;
  readonly callerHeaders: () => Headers;
  /** Sends a request with the caller's token. Null: the request has other credentials, such as an administrator's. */
  readonly senderFor: (headers: Headers) => typeof sendOnce | null;
}

export type SetupCall = Partial<AskOptions> & Pick<StepOptions, "place">;

export async function runSteps(steps: Setup, options: StepOptions): Promise<Values> {
  const values: Record<string, string | number> = {};
  for (const [name, { request, value, header }] of Object.entries(steps)) {
    const place = `${options.place}.${name}`;
    const { key, headers } = newKey(options.target);
    const written = requestOf(
      request,
      { ...headers, ...options.callerHeaders() },
      { key, ...options.given, ...values },
    );
    const response = await ask(place, written, options, options.senderFor(written.headers) ?? sendOnce);
    if (value !== undefined) values[name] = responseValue(response.body.text, value, `${place}.value`);
    else if (header !== undefined) values[name] = headerValue(response, header.toLowerCase(), `${place}.header`);
    if (name in values && isCredential(options.target.file, name)) keepToken(String(values[name]));
  }
  return values;
}

/** Many targets require a key for every write, also for those of `setup`. */
function newKey(target: Target): { readonly key: string; readonly headers: Headers } {
  const contract = target.setupContract ?? target.contract;
  const { placement } = contract.key;
  const key = fittedKey(randomUUID(), contract);
  return { key, headers: "header" in placement ? { [placement.header]: placement.quoted ? quoted(key) : key } : {} };
}

function headerValue({ headers }: Responded, name: string, place: string): string {
  const value = headers[name];
  if (value === undefined) {
    throw new Failure("not-ready", `${place}: found ${name}, expected one of ${Object.keys(headers).join(", ")}`);
  }
  return name === "location" ? (/([^/?#]+)\/?([?#]|$)/.exec(value)?.[1] ?? value) : value;
}
