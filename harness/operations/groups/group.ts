/**
 * The types for a group of related messages ("members"), such as the webhooks of one order. The messages come from a
 * target file or from a mock.
 */
import type { TrialPlan, Variant } from "../../model/run/trial-plan.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import type { GroupOutline } from "../../model/target/related.ts";
import type { KnownResponses } from "./known-responses.ts";

export interface Group extends GroupOutline {
  /** The members, in the declared order. */
  readonly members: readonly Member[];
  /**
   * Creates a new object, such as an order, for one trial. Rows and calls are matched to it by its marker and the
   * returned values.
   */
  setUp(object: RelatedObject): Promise<Values>;
  /** False if `setUp` causes no work in the service. */
  readonly hasSetup: boolean;
  readonly read?: Read;
  /** Sentences for the report that describe the messages that no group tests. */
  readonly omitted?: readonly string[];
  /** How many members may succeed. Set only for a race. */
  readonly winners?: number;
  /** Set only if the first member is a request that makes a mock send the other members. */
  readonly flow?: Sender;
}

interface Sender {
  /** Returns undefined if the mock has not yet created this message for the object. */
  memberOf(object: RelatedObject, name: string): Member | undefined;
  /** Simulates what follows the accepted request. For example, the customer pays. */
  goOn(object: RelatedObject): Promise<void>;
  /** While `work` runs, the mock delays its response to each call that has a consequence until `held` resolves. */
  duringCalls(held: () => Promise<void>, work: () => Promise<void>): Promise<void>;
}

export interface RelatedObject {
  readonly marker: string;
  readonly plan: TrialPlan;
  values: Values;
  /** The response to the request that begins a flow. */
  readonly response: Outcome | undefined;
}

export interface Member {
  readonly name: string;
  /** The member's endpoint in the history. Default: `name`. */
  readonly endpoint?: string;
  /**
   * How the member is delivered. Only a 2xx acknowledges a webhook or queue message. A `request` may also be
   * redirected, and is not retried after a 4xx.
   */
  readonly way: "webhook" | "queue" | "request";
  /** The member is the request that begins a flow. */
  readonly isOpening?: boolean;
  /** The caller whose headers and token the member carries. */
  readonly caller?: string;
  /** Set if the member is a shell command instead of a request. */
  readonly command?: string;
  /** What the member's responses mean. Set only for a member without a key. */
  readonly responses?: KnownResponses;
  /** Builds the message right before each send. Returns null if the member has no such variant. */
  message(object: Pick<RelatedObject, "marker" | "values">, variant: Variant): Message | null;
}

export interface Message {
  readonly request: HttpRequest;
  /** The event id or idempotency key. It is the same in every delivery of this member for this object. */
  readonly id: string | null;
}

/** A request that shows the state of an object. */
export interface Read {
  readonly caller: string;
  /** JSON pointers of the fields that may differ. */
  readonly ignore: readonly string[];
  /** JSON pointers of the fields that must not differ. */
  readonly count: readonly string[];
  request(object: RelatedObject): HttpRequest;
}
