/**
 * A message that was published one or more times. Its copies are identical, so only the number that still await an
 * acknowledgement or a rejection is known, not which copy a replica gets.
 */
import type { Settlement } from "../../http/burst/settlement.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { Delivery, Ending, OnDelivery } from "./delivery-watch.ts";

export interface SeenDelivery {
  readonly replica: number;
  readonly isRedelivered: boolean;
}

/** Called before the replica gets the message. The returned function is called when the delivery ends. */
export type OnSeen = (delivery: SeenDelivery) => (outcome: Outcome) => void;

/**
 * If the broker picks the wrong replica, the message is removed and published again. Requeuing it would count against
 * the queue's delivery limit. This repeats at most this often, because the wanted replica may be down.
 */
const REPUBLISHED_MAX = 5;

export class Copy {
  readonly settlement: Settlement;
  readonly onSeen: OnSeen;
  /** The replica that should get the copy first, or null for any replica. */
  readonly replica: number | null;
  readonly publish: () => void;
  republished = 0;
  deliveries = 0;
  /** The replica that holds the copy now, or null while it is in the queue. */
  heldBy: number | null = null;
  /**
   * The sender has stopped waiting, so the copy is removed. Otherwise a message that always fails would be redelivered
   * forever.
   */
  isWithdrawn = false;

  constructor(settlement: Settlement, onSeen: OnSeen, replica: number | null, publish: () => void) {
    this.publish = publish;
    this.settlement = settlement;
    this.onSeen = onSeen;
    this.replica = replica;
  }
}

export class PublishedMessage {
  /** The copies that no replica has acknowledged or rejected. */
  readonly #open: Copy[] = [];
  /** The last delivered copy. The broker redelivers it if the acknowledgement was lost. */
  #last: Copy;

  constructor(first: Copy) {
    this.#last = first;
  }

  add(copy: Copy): void {
    this.#open.push(copy);
  }

  deliver(
    replica: number,
    { canBeKept, isRedelivered }: Pick<Delivery, "canBeKept" | "isRedelivered">,
    onFinished: () => void,
  ): ReturnType<OnDelivery> {
    const copy = this.#copyFor(replica, isRedelivered);
    const isForOther = copy.deliveries === 0 && (copy.replica ?? replica) !== replica;
    if (canBeKept && copy.isWithdrawn) {
      this.#remove(copy);
      return "remove";
    }
    if (canBeKept && isForOther && copy.republished < REPUBLISHED_MAX) {
      copy.republished += 1;
      copy.publish();
      return "remove";
    }
    this.#last = copy;
    copy.heldBy = replica;
    copy.deliveries += 1;
    const number = copy.deliveries;
    const end = copy.onSeen({ replica, isRedelivered: number > 1 });
    return (ending) => {
      const outcome = OUTCOMES[ending];
      end(outcome);
      if (ending === "acknowledged" || ending === "rejected") {
        onFinished();
        this.#finish(copy, outcome);
      } else if (copy.deliveries === number) copy.heldBy = null;
    };
  }

  /**
   * Chooses the copy to which a delivery belongs: a new copy for a first delivery, and the latest requeued copy for a
   * redelivery. The broker silently drops a copy at its delivery limit, and later deliveries must not be assigned to
   * that copy.
   */
  #copyFor(replica: number, isRedelivered: boolean): Copy {
    const queued = this.#open.filter(({ heldBy }) => heldBy === null);
    const fresh = queued.filter(({ deliveries }) => deliveries === 0);
    const returned = queued.findLast(({ deliveries }) => deliveries > 0);
    return (
      (isRedelivered ? returned : undefined) ??
      fresh.find((copy) => copy.replica === replica) ??
      fresh[0] ??
      returned ??
      // The broker can redeliver a copy before the proxy notices that its consumer is gone.
      this.#open.find(({ heldBy }) => heldBy !== replica) ??
      this.#last
    );
  }

  #finish(copy: Copy, outcome: Outcome): void {
    const finished = this.#open.includes(copy) ? copy : this.#open[0];
    if (finished === undefined) return;
    this.#remove(finished);
    finished.settlement.settle(outcome);
  }

  #remove(copy: Copy): void {
    const index = this.#open.indexOf(copy);
    if (index >= 0) this.#open.splice(index, 1);
  }
}

/** Maps the end of a delivery to an HTTP outcome, so that the judge needs no separate rules for messages. */
const OUTCOMES: Readonly<Record<Ending, Outcome>> = {
  acknowledged: response(200, "acknowledged"),
  rejected: response(422, "rejected"),
  returned: response(503, "returned to the queue"),
  lost: { kind: "indeterminate", reason: "closed" },
};

function response(status: number, text: string): Outcome {
  return { kind: "responded", status, headers: {}, body: { text, bytes: text.length } };
}
