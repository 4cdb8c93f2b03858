/**
 * A simulated API in virtual time: replicas that share a store of key records and a ledger. Without defects it keeps
 * every promise of the strict contract, in every possible order of messages, statements, and pauses. With a defect it
 * is wrong in exactly one way. The judge must never fail the correct server, and must always fail a defective one.
 */

import type { Random } from "../../core/random.ts";
import type { Effect, KeyRecord } from "../../model/run/event.ts";
import type { Contract } from "../../model/target/contract.ts";
import type { HttpRequest, Responded } from "../../model/target/operation.ts";
import type { ServerChoices } from "./simulated-choices.ts";
import type { Behaviour } from "./simulated-defects.ts";
import { SimulatedLedger } from "./simulated-ledger.ts";
import { SimulatedLifecycle } from "./simulated-lifecycle.ts";
import type { Pace } from "./simulated-pace.ts";
import { SimulatedReplica } from "./simulated-replica.ts";
import { responded } from "./simulated-responses.ts";
import { SimulatedStore } from "./simulated-store.ts";
import type { Process, VirtualTime } from "./virtual-time.ts";

/** The lease and the retention for a contract that does not document them. No run lasts as long as this retention. */
const LEASE_MS = 1_000;
const RETENTION_MS = 86_400_000;
const CLEAN_UP_EVERY_MS = 200;
const LIVE_CLAIM_DROPPED_AFTER_MS = 100;

export interface ServerOptions {
  readonly time: VirtualTime;
  readonly random: Random;
  readonly pace: Pace;
  readonly replicas: number;
  readonly contract: Contract;
  readonly behaviour: Behaviour;
  readonly choices: ServerChoices;
}

export class SimulatedServer {
  readonly #time: VirtualTime;
  readonly #pace: Pace;
  readonly #behaviour: Behaviour;
  readonly #lifecycle: SimulatedLifecycle;
  readonly #replicas: readonly SimulatedReplica[];
  readonly #ledger = new SimulatedLedger();
  #requests = 0;

  constructor({ time, random, pace, replicas, contract, behaviour, choices }: ServerOptions) {
    this.#time = time;
    this.#pace = pace;
    this.#behaviour = behaviour;
    this.#lifecycle = new SimulatedLifecycle({
      time,
      random,
      pace,
      behaviour,
      choices,
      leaseMs: contract.leaseMs === "undocumented" ? LEASE_MS : contract.leaseMs,
      retentionMs: contract.retentionMs === "undocumented" ? RETENTION_MS : contract.retentionMs,
      ledger: this.#ledger,
    });
    const shared = new SimulatedStore();
    const storeOf = () => (behaviour.has("process-local-store") ? new SimulatedStore() : shared);
    this.#replicas = Array.from({ length: replicas }, () => new SimulatedReplica(storeOf(), pace));
    for (const replica of this.#replicas) time.start(this.#clean(replica));
  }

  /** Handles a request from its arrival to its response. Returns null if the handler stopped without a response. */
  *handle(replica: number, request: HttpRequest, isHungUp: () => boolean): Process<Responded | null> {
    const at = this.#replica(replica);
    yield* at.untilResumed();
    const arrivedAt = this.#time.now;
    const response = yield* this.#lifecycle.answer(at, request, isHungUp);
    if (response === null) return null;
    this.#requests += 1;
    return responded(response, this.#requests, arrivedAt, this.#time.now);
  }

  pause(replica: number): void {
    this.#replica(replica).pause();
  }

  resume(replica: number): void {
    this.#replica(replica).resume();
  }

  *readEffects(): Process<readonly Effect[]> {
    yield this.#pace.statement();
    const { effects } = this.#ledger;
    yield this.#pace.statement();
    return effects;
  }

  *readRecords(): Process<readonly KeyRecord[]> {
    yield this.#pace.statement();
    const stores = new Set(this.#replicas.map(({ store }) => store));
    const records = [...stores].flatMap(({ records: all }) => [...all].map(({ key, state }) => ({ key, state })));
    yield this.#pace.statement();
    return records;
  }

  *#clean(replica: SimulatedReplica): Process {
    for (;;) {
      yield CLEAN_UP_EVERY_MS * 1000;
      yield* replica.statement(() => {
        const { now } = this.#time;
        replica.store.cleanUp(now);
        if (!this.#behaviour.has("cleanup-deletes-live-claim")) return;
        replica.store.dropClaimsBefore(now - LIVE_CLAIM_DROPPED_AFTER_MS * 1000);
      });
    }
  }

  #replica(number: number): SimulatedReplica {
    const found = this.#replicas[number % this.#replicas.length];
    if (found === undefined) throw new Error("the server has no replica");
    return found;
  }
}
