/** A group of related messages, as the runner sends it. Its members may come from a target file or from a mock. */
import type { TrialPlan, Variant } from "../../model/run/trial-plan.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import type { GroupOutline } from "../../model/target/related.ts";
import type { KnownResponses } from "./known-responses.ts";

export interface Group extends GroupOutline {
  /** In the declared order. */
  readonly members: readonly Member[];
  /** Makes a fresh object. Its marker and its values tie rows and calls to it. */
  setUp(object: RelatedObject): Promise<Values>;
  /** False: no work follows `setUp`. */
  readonly hasSetup: boolean;
  readonly read?: Read;
  /** What no group sends, in sentences. */
  readonly omitted?: readonly string[];
  /** Only for a race. */
  readonly winners?: number;
  /** Only if the first member is a request that makes a mock send the others. */
  readonly flow?: Sender;
}

interface Sender {
  /** Undefined: the object has no such message so far. */
  memberOf(object: RelatedObject, name: string): Member | undefined;
  /** The request was accepted, and the object's story goes on. For example, the customer pays. */
  goOn(object: RelatedObject): Promise<void>;
  /** While `work` runs, the response to each call that has a consequence waits for `held`. */
  duringCalls(held: () => Promise<void>, work: () => Promise<void>): Promise<void>;
}

export interface RelatedObject {
  readonly marker: string;
  readonly plan: TrialPlan;
  values: Values;
  /** What the request that begins a flow got. */
  readonly response: Outcome | undefined;
}

export interface Member {
  readonly name: string;
  /** In the history. Default: its name. */
  readonly endpoint?: string;
  /** Only a 2xx acknowledges a webhook or a message. A `request` may be redirected, and its 4xx is final. */
  readonly way: "webhook" | "queue" | "request";
  /** It begins a flow. */
  readonly isOpening?: boolean;
  /** Whose headers and token it carries. */
  readonly caller?: string;
  /** It is this shell command, and no request. */
  readonly command?: string;
  /** Only without a key. */
  readonly responses?: KnownResponses;
  /** Called right before each send. Null: it has no such variant. */
  message(object: Pick<RelatedObject, "marker" | "values">, variant: Variant): Message | null;
}

export interface Message {
  readonly request: HttpRequest;
  /** The id of the event, or an idempotency key. Every delivery of this member for this object has the same. */
  readonly id: string | null;
}

/** A request that shows the state of an object. */
export interface Read {
  readonly caller: string;
  /** JSON pointers of the fields that may differ. */
  readonly ignore: readonly string[];
  /** Those that must not. */
  readonly count: readonly string[];
  request(object: RelatedObject): HttpRequest;
}
