/** A group of related messages, as the runner sends it. Its members may come from a target file or from a stand-in. */
import type { HttpRequest } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import type { GroupOutline } from "../../model/target/related.ts";

export interface Group extends GroupOutline {
  /** In the declared order. */
  readonly members: readonly Member[];
  /** Makes a fresh object. Its marker and its values tie rows and calls to it. */
  setUp(marker: string): Promise<Values>;
  /** False: `setUp` sends nothing, so no work follows it. */
  readonly hasSetup?: boolean;
  readonly read?: Read;
}

export interface RelatedObject {
  readonly marker: string;
  readonly values: Values;
}

/** `unknown-type`: no receiver knows the type of the event. `equal-times`: all events have one timestamp. */
export type Variant = "plain" | "unknown-type" | "equal-times";

export interface Member {
  readonly name: string;
  /** In the history. Default: its name. */
  readonly endpoint?: string;
  /** Only a 2xx acknowledges a webhook or a message. A `request` may be redirected, and its 4xx is final. */
  readonly way: "webhook" | "queue" | "request";
  /** Whose headers and token it carries. */
  readonly caller?: string;
  /** Called right before each send. Null: it has no such variant. */
  message(object: RelatedObject, variant: Variant): Message | null;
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
  request(object: RelatedObject): HttpRequest;
}
