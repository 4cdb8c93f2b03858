/**
 * Records messages as attempts: one for each time that the broker gives a message to a replica. Such an attempt begins when the
 * replica gets the message, and ends when the replica has acknowledged it, has rejected it, or is gone.
 */
import type { BurstRequest, Completion } from "../../../http/burst/burst.ts";
import type { Exchange, ExchangeOptions } from "../../../http/burst/exchange.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import { isPoison } from "../../../model/target/delivery.ts";
import type { Attempt, Micros, Outcome } from "../../../model/target/operation.ts";
import { redactedOutcome } from "../../../model/target/secrets.ts";
import type { OnSeen, SeenDelivery } from "../../../service/broker/published-message.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import type { Stage } from "../stage.ts";
import { brokerOf } from "./send-attempt.ts";

/**
 * The most deliveries to record per message, because a failing message can be redelivered a thousand times per second.
 * After that, only a delivery with a final outcome is recorded.
 */
const RECORDED_MAX = 20;

/** The result of an attempt, with the replica that received it. */
export interface Landed extends Completion {
  readonly replica: number;
}

type RecordStage = Pick<Stage, "running" | "target" | "secrets" | "now"> & {
  readonly journal: Pick<Stage["journal"], "record">;
};

export class MessageRecord {
  readonly #stage: RecordStage;
  readonly #built: BuiltAttempt;
  readonly #nextId: () => string;
  /** When the message was delivered first, and where to. */
  #first: { readonly at: Micros; readonly replica: number } | null = null;
  #deliveries = 0;

  /** `nextId` creates the attempt id for each redelivery. */
  constructor(stage: RecordStage, built: BuiltAttempt, nextId: () => string) {
    this.#stage = stage;
    this.#built = built;
    this.#nextId = nextId;
  }

  /** The option that makes `burst` publish this message to the broker instead of sending an HTTP request. */
  get way(): Pick<BurstRequest, "open"> {
    // Let the broker route a poison message. It must arrive first, and later messages could overtake it while it is
    // forwarded to a chosen replica.
    const replica = isPoison(this.#built) ? null : this.#built.attempt.replica;
    return { open: (options) => this.open(options, replica) };
  }

  /** Prepares to publish the message to `replica`. If `replica` is null, the broker chooses the consumer. */
  open(options: ExchangeOptions, replica: number | null): Exchange {
    return brokerOf(this.#stage.running).exchange(this.#built.request, replica, options, this.#onSeen);
  }

  readonly #onSeen: OnSeen = (delivery) => {
    const { running, target } = this.#stage;
    const attempt = this.#attemptOf(delivery);
    this.#deliveries += 1;
    const isRecorded = this.#deliveries <= RECORDED_MAX;
    const over = running.statements?.expect(attempt, conditionAtStore(target, attempt));
    const at = this.#stage.now();
    if (isRecorded) this.#begin(attempt, at);
    this.#first ??= { at, replica: delivery.replica };
    return (outcome) => {
      over?.();
      if (!isRecorded && !isFinal(target.contract, outcome)) return;
      if (!isRecorded) this.#begin(attempt, at);
      this.#end(attempt, outcome);
    };
  };

  /** Call this method when the message has its outcome. It records a message that no replica received. */
  settle(completion: Completion): Landed {
    const { attempt } = this.#built;
    if (this.#first !== null) {
      return { ...completion, releasedAt: this.#first.at, replica: this.#first.replica };
    }
    this.#deliveries += 1;
    this.#begin(attempt, this.#stage.now());
    this.#end(attempt, completion.outcome);
    return { ...completion, replica: attempt.replica };
  }

  #attemptOf({ replica, isRedelivered }: SeenDelivery): Attempt {
    const { attempt } = this.#built;
    const { request } = attempt;
    return {
      ...attempt,
      id: this.#deliveries === 0 ? attempt.id : this.#nextId(),
      replica,
      request: isRedelivered ? { ...request, headers: { ...request.headers, redelivered: "true" } } : request,
    };
  }

  #begin(attempt: Attempt, at: Micros): void {
    this.#stage.journal.record({ type: "invoked", at, attempt });
  }

  #end({ id }: Attempt, outcome: Outcome): void {
    const { journal, now, secrets, target } = this.#stage;
    const recorded = redactedOutcome(outcome, secrets, target.file.redact);
    journal.record({ type: "completed", at: now(), attemptId: id, outcome: recorded });
  }
}

/**
 * Returns the attempt's condition (`slow` or `fails`) if the store proxy must simulate it. Returns null if the target
 * file has the service do that itself.
 */
export function conditionAtStore(
  { file }: Stage["target"],
  { condition, endpoint }: Pick<Attempt, "condition" | "endpoint">,
): Attempt["condition"] {
  // Journeys inject their faults through their own gate, so they need no condition here.
  const isElsewhere = condition !== null && (file.journeys ?? file.operations[endpoint]?.[condition]) !== undefined;
  return isElsewhere ? null : condition;
}
