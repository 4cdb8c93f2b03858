/**
 * The types for a group of related messages ("members"), such as the webhooks of one order. The messages come from a
 * target file or from a mock.
 */

import type { HttpRequest } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import type { GroupOutline } from "../../model/target/related.ts";
import type { Member, RelatedObject } from "../../service/sending/member.ts";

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

/** A request that shows the state of an object. */
export interface Read {
  readonly caller: string;
  /** JSON pointers of the fields that may differ. */
  readonly ignore: readonly string[];
  /** JSON pointers of the fields that must not differ. */
  readonly count: readonly string[];
  request(object: RelatedObject): HttpRequest;
}
