/**
 * `npm run bench:burst` measures how close together the duplicates of a burst arrive at a warm target. It compares our
 * barriers with autocannon and undici. The clients take turns, in a new order each round.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { type Random, randomOf } from "../../core/random.ts";
import { burst } from "../../http/burst/burst.ts";
import type { Barrier } from "../../model/run/event.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { autocannonBurst } from "./autocannon.ts";
import { BurstTarget } from "./burst-target.ts";
import type { Release } from "./segment-relay.ts";
import { UndiciBurst } from "./undici.ts";

const DUPLICATES = 50;
/** These rounds warm up the JIT compiler of the clients and the target. They are not measured. */
const WARM_UP_ROUNDS = 20;
/** The number of bursts that go through the relay. They measure TCP segments, not time. */
const COUNTED_BURSTS = 20;
const TIMEOUT_MS = 5_000;
/** A pause before each burst, so that the previous client can close its connections. */
const PAUSE_MS = 5;

const REQUEST: HttpRequest = {
  method: "POST",
  path: "/orders",
  headers: { "content-type": "application/json", "idempotency-key": "8e03978e-40d5-43dd-bc93-6894a57f9324" },
  body: JSON.stringify({ amount: 1999, currency: "usd", item: "book", reference: "duplicate" }),
};

interface Client {
  readonly name: string;
  /** Runs before each burst, and is not measured. */
  prepare?(): Promise<void>;
  /** Sends all duplicates. Returns the number of successes. */
  fire(): Promise<number>;
}

const { values } = parseArgs({
  options: { rounds: { type: "string", default: "100" }, seed: { type: "string", default: "1" } },
});
const rounds = Number(values.rounds);
const random = randomOf(Number(values.seed));

await using target = await BurstTarget.start();
await using undici = new UndiciBurst(target.url("http"), DUPLICATES);
const http1 = [ownClient("last-body-byte"), ownClient("last-header-byte")] as const;
const autocannon: Client = {
  name: "autocannon",
  fire: () => autocannonBurst(target.url("http"), REQUEST, DUPLICATES),
};
const others: Client[] = [
  ownClient("http2"),
  { name: "undici Promise.all", prepare: () => undici.warm(), fire: () => undici.fire(REQUEST) },
];

const clients = [...http1, ...others, autocannon];
await spreadsOf(clients, WARM_UP_ROUNDS);
const spreads = await spreadsOf(clients, rounds);
print(`spread of arrival of ${DUPLICATES} duplicates, ${rounds} rounds, seed ${values.seed}, milliseconds`);
print(`${"client".padEnd(20)} median    p90`);
for (const { name } of clients) print(`${name.padEnd(20)} ${millis(name, 0.5)} ${millis(name, 0.9)}`);
const segments = await segmentsOfReleases();
print(
  `http2: ${DUPLICATES} requests were released in at most ${segments} TCP segment${segments === 1 ? "" : "s"}, in ${COUNTED_BURSTS} bursts`,
);
const [best] = http1.map(({ name }) => name).sort((one, other) => quantile(one, 0.5) - quantile(other, 0.5));
if (best === undefined) throw new Error("no barrier was measured");
print(`best plain HTTP/1.1 barrier: ${best}`);
print(`ratio: ${(quantile(best, 0.5) / quantile(autocannon.name, 0.5)).toFixed(3)}`);

function ownClient(barrier: Barrier): Client {
  return { name: barrier, fire: () => fire(barrier, target.url("http2")) };
}

async function fire(barrier: Barrier, http2Url: URL): Promise<number> {
  const shots = Array.from({ length: DUPLICATES }, () => ({ replica: 0, request: REQUEST, abortAfterMs: null }));
  const landed = await burst(
    shots,
    {
      barrier,
      timeoutMs: TIMEOUT_MS,
      urls: [target.url("http")],
      http2Urls: [http2Url],
      now: () => performance.now() * 1000,
    },
    () => undefined,
  );
  return landed.filter(({ outcome }) => outcome.kind === "responded" && outcome.status === 201).length;
}

/** Measures the time from first to last arrival, once per client and round. The seed decides the clients' order. */
async function spreadsOf(clients: readonly Client[], rounds: number): Promise<ReadonlyMap<string, readonly number[]>> {
  const spreads = new Map<string, number[]>(clients.map(({ name }) => [name, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const client of shuffled(clients, random)) spreads.get(client.name)?.push(await spreadOf(client));
  }
  return spreads;
}

async function spreadOf(client: Client): Promise<number> {
  await client.prepare?.();
  await sleep(PAUSE_MS);
  await target.takeArrivals();
  const successes = await client.fire();
  const { arrivals } = await target.takeArrivals();
  if (successes !== DUPLICATES || arrivals.length !== DUPLICATES) {
    throw new Error(
      `${client.name}: expected ${DUPLICATES} successes and arrivals, found ${successes} and ${arrivals.length}`,
    );
  }
  return Math.max(...arrivals) - Math.min(...arrivals);
}

async function segmentsOfReleases(): Promise<number> {
  let most = 0;
  for (let count = 0; count < COUNTED_BURSTS; count += 1) {
    await target.takeArrivals();
    await fire("http2", target.url("relay"));
    const { release }: { release: Release } = await target.takeArrivals();
    if (release.requests !== DUPLICATES) {
      throw new Error(`expected ${DUPLICATES} requests through the relay, found ${release.requests}`);
    }
    most = Math.max(most, release.segments);
  }
  return most;
}

function shuffled<Value>(values: readonly Value[], random: Random): readonly Value[] {
  return values
    .map((value) => ({ value, order: random.next() }))
    .sort((one, other) => one.order - other.order)
    .map(({ value }) => value);
}

function quantile(name: string, share: number): number {
  const sorted = [...(spreads.get(name) ?? [])].sort((one, other) => one - other);
  const value = sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))];
  if (value === undefined) throw new Error(`${name} was not measured`);
  return value;
}

function millis(name: string, share: number): string {
  return (quantile(name, share) / 1000).toFixed(2).padStart(6);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
