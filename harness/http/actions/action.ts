/** A journey that any number of users can play: its requests, with a variable for each value that differs by user. */
import type { HttpRequest, Responded } from "../../model/target/operation.ts";
import type { Reply, Source } from "./offers.ts";
import { takenFrom, valueIn } from "./offers.ts";
import type { Signer } from "./signing/signer.ts";

/** A value that is taken from the response to an earlier step. */
export interface Taken {
  readonly step: number;
  readonly source: Source;
  /** True if HTML entities or percent-encoding are decoded first. */
  readonly isDecoded: boolean;
}

/** A value that the client generates. */
export interface Chosen {
  readonly recorded: string;
  /** If false, every user sends the recorded value. */
  isFresh: boolean;
  next(): string;
}

export type Variable = Taken | Chosen;
export type Part = string | Variable;
export type Template = readonly (string | { readonly parts: readonly Part[]; escape(text: string): string })[];
export type UserValues = Map<Variable, string>;

export interface Action {
  readonly method: string;
  readonly path: Template;
  readonly headers: readonly (readonly [name: string, value: Template])[];
  readonly body: Template;
  /** True if the body is not UTF-8. Each character then stands for one byte. */
  readonly isBinary: boolean;
  /** Set only if the test compressed the body. */
  readonly compress?: ((content: Uint8Array) => Uint8Array) | undefined;
  readonly signer: Signer | undefined;
  /** The values that later requests take from this step's response. */
  readonly takes: Taken[];
  /**
   * The values that first appear in this step and are equal in both recordings. They may still have to be unique for
   * each user.
   */
  readonly constants: readonly Chosen[];
}

/**
 * Builds the request. Returns null if it needs a value that no response has given. The same values give the same
 * request, apart from its signature.
 */
export function requestFor(step: Action, values: UserValues): HttpRequest | null {
  let isWhole = true;
  const textOf = (part: Part): string => {
    if (typeof part === "string") return part;
    if ("next" in part && !values.has(part)) values.set(part, part.isFresh ? part.next() : part.recorded);
    isWhole &&= values.has(part);
    return values.get(part) ?? "";
  };
  const filled = (template: Template): string =>
    template.reduce<string>(
      (text, one) => text + (typeof one === "string" ? one : one.escape(one.parts.map(textOf).join(""))),
      "",
    );
  const [path, body] = [filled(step.path), filled(step.body)];
  const headers: Record<string, string> = {};
  for (const [name, value] of step.headers) headers[name] = filled(value);
  if (step.signer) Object.assign(headers, step.signer(headers, body));
  const request = { method: step.method, path, headers, body };
  if (!isWhole) return null;
  if (!step.isBinary && step.compress === undefined) return request;
  const bytes = Buffer.from(body, step.isBinary ? "latin1" : "utf8");
  return { ...request, exact: { headers: [], body: step.compress?.(bytes) ?? bytes } };
}

export function takeValues({ takes }: Action, response: Responded, values: UserValues): void {
  for (const taken of takes) {
    const value = takenText(replyOf(response), taken);
    if (value !== null && !values.has(taken)) values.set(taken, value);
  }
}

export function takenText(reply: Reply, { source, isDecoded }: Omit<Taken, "step">): string | null {
  return isDecoded ? (takenFrom(reply, source)?.toString() ?? null) : valueIn(reply, source);
}

export function replyOf({ status, headers, body }: Responded): Reply {
  return { status, headers, body: body.text };
}
