/**
 * Measures how many first uses (requests with a new key) a service completes per second. Each client sends its next
 * request when it has a response.
 */
import { settleAll } from "../../core/settle-all.ts";
import type { BenchClass } from "./report/bench-class.ts";
import type { Capacity } from "./report/bench-report.ts";
import { exactly, type Subject } from "./subject.ts";

/** The number of clients rises through these steps until requests start to queue. */
const CLIENTS = [16, 64, 256] as const;
/** The fastest of this many single requests gives the latency without queueing. */
const SINGLES = 3;
/** A service is saturated if its requests take this many times as long as a single one. */
const SLOWDOWN = 2;
/** The requests per client. A shorter burst would consist mostly of ramp-up and ramp-down. */
const REQUESTS_OF_CLIENT = 3;
const BURST_SECONDS = 1;
/** Limits a burst, because each request is recorded and judged. */
const REQUESTS_MAX = 2_000;
/** The time limit for preparing the users or setups of one burst. */
const PREPARE_MS = 4_000;
/** The highest capacity to assume if the service refused a request, because it may have a rate limit. */
const REFUSED_RATE_MAX = 50;

export interface MeasuredCapacity {
  /** A string says why the capacity is unknown. */
  readonly report: Capacity | string;
  /** The assumed capacity, in requests per second. */
  readonly rate: number;
}

interface Burst {
  /** The rate of the first uses, followed by the rate of the baseline. */
  readonly rates: readonly number[];
  readonly clients: number;
  readonly requests: number;
  readonly hasRefusals: boolean;
}

export async function capacityOf(subject: Subject, signal: AbortSignal): Promise<MeasuredCapacity> {
  const classes = (["first-use", "baseline"] as const).filter((name) => subject.operation.classes.includes(name));
  const singleMs = await singleLatencyMs(subject);
  const isSaturated = ({ rates: [rate = 0], clients }: Burst): boolean =>
    (clients / rate) * 1000 >= SLOWDOWN * singleMs;
  /** Returns null if fewer than `least` users or setups were ready in time. They are then left for the load. */
  const burst = async (clients: number, least: number, most: number): Promise<Burst | null> => {
    const count = await subject.prepare(classes, { least: 0, most, withinMs: PREPARE_MS });
    return count < least ? null : sendBurst(subject, classes, { clients, count }, signal);
  };
  const [fewest, ...more] = CLIENTS;
  const amount = { least: fewest, most: REQUESTS_OF_CLIENT * fewest, withinMs: PREPARE_MS };
  let last = await sendBurst(
    subject,
    classes,
    { clients: fewest, count: await subject.prepare(classes, amount) },
    signal,
  );
  let hasUsers = last.requests === amount.most;
  for (const clients of more) {
    if (!hasUsers || isSaturated(last)) break;
    const next = await burst(clients, 2 * clients, REQUESTS_OF_CLIENT * clients);
    hasUsers = next !== null && !next.hasRefusals;
    last = next ?? last;
  }
  // The earlier bursts have warmed up connections and code. A final, longer burst gives the result, if its users are
  // ready in time.
  const wanted = Math.max(last.requests, Math.min(REQUESTS_MAX, Math.ceil(BURST_SECONDS * (last.rates[0] ?? 0))));
  if (hasUsers) last = (await burst(last.clients, last.requests, wanted)) ?? last;
  const { rates, clients, requests, hasRefusals } = last;
  const [withKeys = 0, withoutKeys = null] = rates;
  if (signal.aborted) return { rate: withKeys, report: "the bench was interrupted" };
  if (hasRefusals)
    return {
      rate: Math.min(withKeys, REFUSED_RATE_MAX),
      report: `with ${clients} clients, a request did not get its expected response`,
    };
  return { rate: withKeys, report: { withKeys, withoutKeys, clients, requests, isSaturated: isSaturated(last) } };
}

async function singleLatencyMs(subject: Subject): Promise<number> {
  await subject.prepare(["first-use"], exactly(SINGLES));
  let fastest = Infinity;
  for (let count = 0; count < SINGLES; count += 1) {
    const from = performance.now();
    await subject.sendOne("first-use");
    fastest = Math.min(fastest, performance.now() - from);
  }
  return fastest;
}

/**
 * Measures the throughput of each request class. Two classes run in the order A B B A, so that a change in machine
 * speed affects both equally.
 */
async function sendBurst(
  subject: Subject,
  classes: readonly BenchClass[],
  { clients, count }: { readonly clients: number; readonly count: number },
  signal: AbortSignal,
): Promise<Burst> {
  const totals = classes.map((name) => ({ name, served: 0, ms: 0 }));
  const turns = classes.length > 1 && count >= 6 * clients ? [...totals, ...totals.toReversed()] : totals;
  const perTurn = Math.floor((count * totals.length) / turns.length);
  let hasRefusals = false;
  for (const total of turns) {
    let left = perTurn;
    const client = async (): Promise<void> => {
      while (left-- > 0 && !hasRefusals && !signal.aborted) {
        const isServed = await subject.sendOne(total.name);
        if (isServed) total.served += 1;
        else hasRefusals = true;
      }
    };
    const from = performance.now();
    await settleAll(Array.from({ length: clients }, client));
    total.ms += performance.now() - from;
  }
  const rates = totals.map(({ served, ms }) => (served === 0 ? 0 : Math.round((served / ms) * 10_000) / 10));
  return { rates, clients, requests: totals[0]?.served ?? 0, hasRefusals };
}
