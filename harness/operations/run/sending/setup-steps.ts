/** Sends the requests of a `setup` one after another, and collects their values. */
import { randomUUID } from "node:crypto";
import { Failure } from "../../../core/fail.ts";
import { fieldIn, fieldText } from "../../../core/field.ts";
import { outcomeOf, sendOnce } from "../../../http/burst/send-once.ts";
import { type Cookies, cookiesIn } from "../../../http/cookies.ts";
import { requestOf } from "../../../http/setup-request.ts";
import { fittedKey } from "../../../model/target/contract.ts";
import { describe, type Headers, type Responded } from "../../../model/target/operation.ts";
import type { Values } from "../../../model/target/payload-format.ts";
import { isCredential, keepToken, redacted } from "../../../model/target/secrets.ts";
import type { Setup } from "../../../model/target/setup.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Commands } from "../../../service/commands.ts";
import { quoted } from "./attempt-headers.ts";
import { type AskOptions, ask, isDone, responseValue } from "./caller-request.ts";
import { following } from "./redirects.ts";

export interface StepOptions extends AskOptions {
  readonly target: Target;
  /** The location of the steps in the target file, for error messages. */
  readonly place: string;
  /** The placeholder values that are known before the first step. */
  readonly given: Values;
  readonly callerHeaders: () => Headers;
  /**
   * Returns a function that sends with the caller's token. Null if the request has other credentials, such as an
   * administrator's.
   */
  readonly senderFor: (headers: Headers) => typeof sendOnce | null;
  /** Wraps `send` to run follow-up work after a step and its redirects. `cookies` were set by the earlier steps. */
  readonly andThen?: (send: typeof sendOnce, cookies: Cookies) => typeof sendOnce;
  /** Absent if steps may not be commands. */
  readonly commands?: Commands | undefined;
  /** Collects the cookies that the steps set. */
  readonly jar?: Map<string, string>;
}

export type SetupCall = Partial<AskOptions> & Pick<StepOptions, "place">;

export async function runSteps(steps: Setup, options: StepOptions): Promise<Values> {
  const values: Record<string, string | number> = {};
  const { jar = new Map<string, string>() } = options;
  for (const [name, step] of Object.entries(steps)) {
    const { request, value, header, follow = value !== undefined && header === undefined } = step;
    const place = `${options.place}.${name}`;
    const { key, headers } = newKey(options.target);
    const written = requestOf(
      request,
      { ...headers, ...options.callerHeaders() },
      { key, ...options.given, ...values },
    );
    const once = options.senderFor(written.headers) ?? sendOnce;
    const send = follow ? following(once, (sent) => options.senderFor(sent) ?? sendOnce) : once;
    const response = await (step.command === undefined
      ? ask(place, written, { ...options, accepts: isDone }, options.andThen?.(send, jar) ?? send)
      : runCommand(step.command, place, options));
    for (const cookie of cookiesIn(response.headers)) jar.set(...cookie);
    for (const [own, source] of Object.entries({ [name]: { value, header }, ...step.more })) {
      const at = own === name ? place : `${place}.more.${own}`;
      if (source.header !== undefined)
        values[own] = headerValue(response, source.header.toLowerCase(), source.value, at);
      else if (source.value !== undefined) values[own] = bodyValue(response, source.value, at);
      if (own in values && isCredential(options.target.file, own)) keepToken(String(values[own]));
    }
  }
  return values;
}

/** Runs a command step. The command's output is used as the step's response. */
async function runCommand(command: string, place: string, options: StepOptions): Promise<Responded> {
  const { commands, given, timeoutMs, signal, secrets } = options;
  if (commands === undefined)
    throw new Failure(
      "usage",
      `${place}: found a command, expected a request: only \`run\`, \`explore\`, and \`fuzz\` run the commands of a setup`,
    );
  const filled = command.replaceAll("${operation}", () => String(given["operation"]));
  const outcome = await outcomeOf(commands.exchange(filled, 0, timeoutMs), signal);
  if (outcome.kind === "responded" && outcome.exitCode === 0) return outcome;
  const message = `${place}.command failed (${describe(outcome)}), expected exit 0; ${await commands.endInWords()}`;
  throw new Failure("not-ready", redacted(message, secrets));
}

/** Creates an idempotency key for a `setup` request, because many targets require one for every write. */
function newKey(target: Target): { readonly key: string; readonly headers: Headers } {
  const contract = target.setupContract ?? target.contract;
  const { placement } = contract.key;
  const key = fittedKey(randomUUID(), contract);
  return { key, headers: "header" in placement ? { [placement.header]: placement.quoted ? quoted(key) : key } : {} };
}

function bodyValue({ status, body }: Responded, field: string, place: string): string | number {
  if (status < 300 || fieldIn(body.text, field) !== undefined) return responseValue(body.text, field, `${place}.value`);
  throw new Failure(
    "not-ready",
    `${place}.value: found a redirect (${status}), expected a body with ${field}. A step never follows one to another host: \`header: location\` takes a value from its address`,
  );
}

/** Reads a value from a response header. Errors never show the header's value, because it may be a token. */
function headerValue({ headers }: Responded, name: string, pattern: string | undefined, place: string): string {
  const value = headers[name];
  if (value === undefined) {
    throw new Failure(
      "not-ready",
      `${place}.header: found ${name}, expected one of ${Object.keys(headers).join(", ")}`,
    );
  }
  if (pattern !== undefined) {
    const match = fieldText(value, pattern);
    if (match !== null) return match;
    throw new Failure("not-ready", `${place}.value: found no match of ${pattern} in the header ${name}, expected one`);
  }
  return name === "location" ? (/([^/?#]+)\/?([?#]|$)/.exec(value)?.[1] ?? value) : value;
}
