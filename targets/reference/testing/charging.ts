/** Everything for tests of charges: a database, two replicas, a processor, and failpoints. */
import { book } from "../charges/charge.ts";
import { PHASES } from "../idempotency/phases.ts";
import { type ReconcileOptions, reconcile } from "../idempotency/reconcile.ts";
import { askProcessor } from "../processor/ask.ts";
import { Database } from "./database.ts";
import { TestFailpoints } from "./failpoints.ts";
import { Processor } from "./processor.ts";
import { type Answer, orderNamed, type Sent, Service, type ServiceOptions } from "./service.ts";

/** Longer than any response on a busy machine, and shorter than a lease. */
const PROCESSOR_TIMEOUT_MS = 10_000;

export const SCOPE = JSON.stringify(["alice", "POST", "/charges", ""]);

/** The rows after an operation that was executed once. */
export const ONCE = { charges: 1, ledger: 1, receipts: 1 };

export function chargeOf(key: string, changes: Partial<Sent> = {}): Sent {
  return { key, body: orderNamed(key), path: "/charges", ...changes };
}

/** A charge with a failpoint at every phase. */
export function watched(key: string): Sent {
  return chargeOf(key, { headers: { "lab-failpoints": PHASES.join(" ") } });
}

interface KeyRow {
  readonly state: string;
  readonly recovery_point: string;
  readonly held_since: Date | null;
  readonly tries: number;
}

export class Charging implements AsyncDisposable {
  readonly database: Database;
  readonly processor: Processor;
  readonly failpoints: TestFailpoints;
  readonly one: Service;
  readonly other: Service;

  private constructor(
    database: Database,
    processor: Processor,
    failpoints: TestFailpoints,
    [one, other]: readonly [Service, Service],
  ) {
    this.database = database;
    this.processor = processor;
    this.failpoints = failpoints;
    this.one = one;
    this.other = other;
  }

  static async start(): Promise<Charging> {
    const [database, processor, failpoints] = [
      await Database.start(),
      await Processor.start(),
      await TestFailpoints.start(),
    ];
    const settings = settingsFor(processor, failpoints);
    const one = await Service.open(database.url, { ...settings, replica: "1" });
    const other = await Service.open(database.url, { ...settings, replica: "2" });
    return new Charging(database, processor, failpoints, [one, other]);
  }

  /** Another replica with other settings. */
  open(options: ServiceOptions): Promise<Service> {
    return Service.open(this.database.url, { ...settingsFor(this.processor, this.failpoints), ...options });
  }

  async recordOf(key: string): Promise<KeyRow | undefined> {
    const { rows } = await this.database.pool.query<KeyRow>("select * from idempotency_keys where key = $1", [key]);
    return rows[0];
  }

  async expireLease(key: string): Promise<void> {
    const statement = "update idempotency_keys set lease_expires_at = clock_timestamp() where key = $1";
    await this.database.pool.query(statement, [key]);
  }

  async expireRetention(key: string): Promise<void> {
    const statement = "update idempotency_keys set expires_at = clock_timestamp() where key = $1";
    await this.database.pool.query(statement, [key]);
  }

  async booksOf(reference: string): Promise<typeof ONCE> {
    const { rows } = await this.database.pool.query(
      `select count(distinct ledger.id)::int as ledger, count(receipts.id)::int as receipts
       from ledger left join receipts on ledger_id = ledger.id and receipts.charge = ledger.charge
       where reference = $1 and kind = 'charge'`,
      [reference],
    );
    return { charges: this.processor.chargesOf(reference).length, ...rows[0] };
  }

  /** The key's entry in `GET /reconciliation`. */
  async listed(key: string): Promise<object | undefined> {
    const answer = await this.one.app.inject({ method: "GET", url: "/reconciliation" });
    return answer.json<{ keys: { readonly key: string }[] }>().keys.find((held) => held.key === key);
  }

  /** Retries after the end of the lease. */
  async retried(key: string, service = this.other): Promise<Answer> {
    await this.expireLease(key);
    return service.send(chargeOf(key));
  }

  /** One round of the reconciler. */
  reconcile(options: Partial<ReconcileOptions> = {}): Promise<number> {
    return reconcile({
      pool: this.other.pool,
      processor: { url: this.processor.url, timeoutMs: PROCESSOR_TIMEOUT_MS },
      leaseMs: 60_000,
      retentionMs: 3_600_000,
      everyMs: 60_000,
      triesMax: 3,
      effect: (intent) => (transaction, outcome) => book(transaction, intent, outcome),
      onError: () => undefined,
      ...options,
      steps: { ask: askProcessor, ...options.steps },
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { one, other, processor, failpoints, database } = this;
    for (const opened of [one, other, processor, failpoints, database]) await opened[Symbol.asyncDispose]();
  }
}

function settingsFor(processor: Processor, failpoints: TestFailpoints): ServiceOptions {
  return {
    processorUrl: processor.url,
    processorTimeoutMs: PROCESSOR_TIMEOUT_MS,
    failpointsUrl: failpoints.url,
    reconcileTries: 3,
  };
}
