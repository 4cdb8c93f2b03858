/** The requests that a document, the options, or a webhook's payload describe, before any of them is sent. */

import type { Sample, Written } from "../../http/samples/sample.ts";

/** Stands for a credential that the service has yet to issue. */
export const TOKEN = "${token}";
/** Stands for a text that differs in each request, as it does in an operation. */
export const UNIQUE = "${operation}";

/**
 * The order in which requests are sent. A later stage may use up an object that an earlier one needs, or end the
 * session.
 */
export const STAGES = ["sign-up", "login", "funding", "creation", "change", "undoing", "deletion", "logout"] as const;
export type Stage = (typeof STAGES)[number];

export interface Planned {
  /** The method and path, such as `POST /orders/{id}/pay`. */
  readonly line: string;
  /** The forms to try, the most likely first. A path has `{name}` for each id, and the idempotency key is `${key}`. */
  readonly variants: readonly [Sample, ...Sample[]];
  readonly stage: Stage;
  /** The user chose this request, so `init` fails if it does not work. */
  readonly isNamed: boolean;
  /** The user wrote the body, so no id in it is replaced. */
  readonly isExact: boolean;
  /** An example for each parameter of the path. It is sent only if no response has the id. */
  readonly examples: Readonly<Record<string, string>>;
  /** The JSON pointers of the documented response. */
  readonly returns: readonly string[];
}

/** A request that is not tested. */
export interface LeftOut {
  readonly line: string;
  readonly why: string;
}

export interface Plan {
  readonly requests: readonly Planned[];
  /** Requests that only read. Their responses may have the ids of data that the service starts with. */
  readonly reads: readonly Sample[];
  readonly leftOut: readonly LeftOut[];
  readonly notes: readonly string[];
  /** The `login` of a caller, if the document says where a client gets its token. */
  readonly login?: Written | undefined;
}

export const EMPTY_PLAN: Plan = { requests: [], reads: [], leftOut: [], notes: [] };

export function isAccount({ stage }: Pick<Planned, "stage">): boolean {
  return stage === "sign-up" || stage === "login";
}

/** A request that the user wrote. */
export function exactRequest(variants: Planned["variants"]): Planned {
  const [{ method, path }] = variants;
  const line = `${method} ${path.replace(/\?.*/, "")}`;
  return { line, variants, stage: "creation", isNamed: true, isExact: true, examples: {}, returns: [] };
}

export function leftOutNote({ line, why }: LeftOut): string {
  return `left out ${line}: ${why}`;
}
