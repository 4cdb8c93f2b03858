/**
 * Builds the headers of each attempt, in one form to send and one to record. Most attempts differ only in their key, so
 * the other headers are cached: a benchmark sends thousands of requests per second.
 */

import { namesIn } from "../../../core/placeholder.ts";
import { remembered } from "../../../core/remembered.ts";
import { internalHeader, lowerCased } from "../../../http/headers.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { eventHeadersIn } from "../../../model/target/fan-out.ts";
import type { Headers } from "../../../model/target/operation.ts";
import { contentTypeOf, type Values } from "../../../model/target/payload-format.ts";
import { redacted, redactedHeaders } from "../../../model/target/secrets.ts";
import { contractOf, type Target } from "../../../model/target/target.ts";

export interface SentAndRecorded {
  readonly sent: Headers;
  /** The headers without secrets. The value of each caller header is replaced by the caller's name. */
  readonly recorded: Headers;
}

/** Everything that determines the headers. */
export interface HeaderFacts {
  readonly plan: AttemptPlan;
  readonly key: string | null;
  /** The phases at which a fault may fire for the operation. */
  readonly phases: readonly string[];
  readonly hasBody: boolean;
  /** Placeholder values from the operation's `setup` or from a delivery. Absent if there is neither. */
  readonly values?: Values | undefined;
}

interface Sessions {
  /** A counter that increases whenever a caller's headers change. */
  readonly version: number;
  headersOf(caller: string, credential?: number): Headers;
}

/** Cached headers, with a placeholder for the idempotency key. */
interface Template extends SentAndRecorded {
  /** The name of the key's header. Null if the key is not in a header, or if another header replaces it. */
  readonly keyHeader: string | null;
  /** True if the key's header is also one of the caller's headers, whose values the history hides. */
  readonly isKeyHidden: boolean;
}

/** The placeholder for the idempotency key in cached headers. No real header can contain this character. */
const KEY = "\0";

export class AttemptHeaders {
  readonly #target: Target;
  readonly #secrets: readonly string[];
  readonly #sessions: Sessions;
  readonly #templates = new Map<string, Template>();
  /** The value of `Sessions.version` when the cached templates were built. */
  #version = 0;

  constructor(target: Target, secrets: readonly string[], sessions: Sessions) {
    this.#target = target;
    this.#secrets = secrets;
    this.#sessions = sessions;
  }

  of(facts: HeaderFacts): SentAndRecorded {
    const { sent, recorded, keyHeader, isKeyHidden } = facts.values ? this.#newTemplate(facts) : this.#template(facts);
    const { key } = facts;
    if (keyHeader === null || key === null) return { sent, recorded };
    const { placement } = contractOf(this.#target, facts.plan.endpoint).key;
    const value = "quoted" in placement && placement.quoted ? quoted(key) : key;
    return {
      sent: { ...sent, [keyHeader]: value },
      recorded: isKeyHidden ? recorded : { ...recorded, [keyHeader]: redacted(value, this.#secrets) },
    };
  }

  #template(facts: HeaderFacts): Template {
    const { plan, key, phases, hasBody } = facts;
    const { endpoint, caller, credential, large, forged } = plan;
    // Drop the templates when a caller's headers have changed. The lengths in `name` below keep cache keys distinct
    // even if they contain spaces.
    if (this.#version !== this.#sessions.version) {
      this.#templates.clear();
      this.#version = this.#sessions.version;
    }
    const name = `${eventOf(plan)} ${plan.condition} ${credential} ${large} ${JSON.stringify(forged)} ${key === null} ${hasBody} ${endpoint.length} ${endpoint} ${phases.length} ${phases.join(" ")} ${caller}`;
    return remembered(this.#templates, name, () => this.#newTemplate(facts));
  }

  #newTemplate({ plan, key, phases, hasBody, values }: HeaderFacts): Template {
    const { file, deliveryContract, setupContract } = this.#target;
    const contract = contractOf(this.#target, plan.endpoint);
    const operation = file.operations[plan.endpoint];
    // Only operations get a caller's headers. Deliveries and setup requests do not.
    const own =
      contract === deliveryContract || setupContract ? {} : this.#sessions.headersOf(plan.caller, plan.credential);
    const { placement } = contract.key;
    const name = key !== null && "header" in placement ? placement.header.toLowerCase() : null;
    const sent: Headers = {
      ...(hasBody ? { "content-type": contentTypeOf(operation?.request ?? {}) } : {}),
      ...lowerCased(operation?.request.headers),
      ...eventHeadersIn(lowerCased(file.operations[eventOf(plan)]?.request.headers)),
      ...lowerCased(plan.large ? operation?.large?.headers : undefined),
      ...lowerCased(own),
      ...lowerCased(values && withPlaceholders(operation?.request.headers), values),
      ...(name === null ? {} : { [name]: KEY }),
      ...lowerCased(plan.condition ? operation?.[plan.condition]?.headers : undefined),
      ...(phases.length === 0 ? {} : withPhases(operation?.failpoints?.headers, phases)),
      ...Object.fromEntries((plan.forged ?? []).map(internalHeader)),
    };
    const recorded = redactedHeaders(sent, own, plan.caller, this.#secrets);
    const keyHeader = name !== null && sent[name] === KEY ? name : null;
    return { sent, recorded, keyHeader, isKeyHidden: keyHeader !== null && recorded[keyHeader] !== KEY };
  }
}

/**
 * The headers that contain placeholders. They override the caller's, because a `setup` may create an account with its
 * own token.
 */
function withPlaceholders(headers: Headers = {}): Headers {
  return Object.fromEntries(Object.entries(headers).filter(([, value]) => namesIn(value).length > 0));
}

/** The endpoint whose event this attempt sends. An invalid payload may use the event of another endpoint. */
function eventOf({ endpoint, payload }: AttemptPlan): string {
  return payload?.kind === "invalid" ? (payload.eventOf ?? endpoint) : endpoint;
}

/**
 * Quotes a key and escapes its quotes and backslashes (RFC 9651 section 4.1.6). Trims it first, because surrounding
 * spaces are not part of a header value, but would be inside quotes.
 */
export function quoted(key: string): string {
  return `"${key.trim().replace(/["\\]/g, "\\$&")}"`;
}

/** Replaces `${phases}` in the header values with the space-separated phase names. */
function withPhases(headers: Headers | undefined, phases: readonly string[]): Headers {
  const filled = Object.entries(lowerCased(headers)).map(([name, value]) => [
    name,
    value.replaceAll("${phases}", phases.join(" ")),
  ]);
  return Object.fromEntries(filled);
}
