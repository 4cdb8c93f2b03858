/** A rival is a second operation that races with a recorded request. These types are plain data for the history. */

/** A row of a recorded request. Ids differ between recordings, so it is the nth row that the request uses in a table. */
export interface RowAt {
  readonly place: string;
  readonly nth: number;
}

/**
 * A change that Idemproof makes directly in the database, so that only one more request fits within a limit. For
 * example, it lowers the stock until only one order can succeed.
 */
export interface StoredEdit {
  /**
   * How far the edit moves each stored number from its recorded value, where 0 means no change. The experiment that
   * searches for limits defines the unit. A key names the number, such as `falling products.stock` or `rows of seats`.
   * Other code calls these offsets. This field keeps its name because it is stored in files.
   */
  readonly positions: Readonly<Record<string, number>>;
  /** Describes the edit for the report, such as `with products.stock set to 2`. */
  readonly words: string;
}

/** How to make a rival ready. It names requests of the recording, so it works on each new recording too. */
export interface RivalSetup {
  /** The name of the rival in the steps of a trial. */
  readonly name: string;
  /** The request that stays as it was recorded. The setup starts from the checkpoint before it. */
  readonly anchor: string;
  /** The request of which the rival is a copy. */
  readonly action: string;
  /** The requests that are sent again first, with fresh keys and names. The rival uses their new responses. */
  readonly prerequisites: readonly string[];
  /** The row on which both shall meet: the rival names `to`, a row of the anchor, in place of its own row `from`. */
  readonly aim?: { readonly from: RowAt; readonly to: RowAt };
  /** The rival is a customer whom the recording does not have. */
  readonly isNewCustomer?: true;
  /** The request whose customer sends the rival. */
  readonly customerOf?: string;
  /** The rival sends other values for the cells that it overwrites, and for its new texts. */
  readonly hasOtherValues?: true;
  /** The rival and its prerequisites send the amount `to` in place of `from`, so that it uses up a limit. */
  readonly amount?: { readonly field: string; readonly from: number; readonly to: number };
  /**
   * A direct change to the database before the race, such as lowering a stock. It is used if sending a larger amount in
   * a request cannot reach the limit.
   */
  readonly edit?: StoredEdit;
  /** The race needs new aliases for its tokens or ids in each play, because the service caches by them. */
  readonly aliases?: "customers" | "objects";
  /** The rival names an object that the anchor creates, so it takes that id from the anchor's response in each play. */
  readonly followsAnchor?: true;
}

/** What became of a pair of requests that must race. Both routes list the pair, and one of them plays it. */
export interface PairResult {
  /** Names the first request of each of the two kinds, and so is equal for both routes. */
  readonly id: string;
  /** The route of the other request. */
  readonly route: string;
  /**
   * The result of a pair of requests:
   * - `open`: this route has not finished the pair.
   * - `apart`: plays have shown that the two requests are never valid at the same time.
   * - `commutes`: both only add to a number.
   * - `one-look`: one reads in a single statement what the other commits in one step.
   * - `unbuilt`: the rival could not be set up.
   */
  readonly result: "open" | "raced" | "apart" | "commutes" | "one-look" | "unbuilt";
  readonly reason?: string;
}
