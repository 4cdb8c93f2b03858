/**
 * Tells lost updates from the work of a timer, which can take as much from a sum. After the load, a few users play at
 * once, and then the service rests. Races change the sum in each such burst, and never during a rest.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Transport } from "../traffic/transport.ts";
import type { Journey } from "./journey.ts";
import { growth, type Sums } from "./sums.ts";
import { User } from "./user.ts";

/** Each client plays several users in a row, so that different steps overlap. */
const BURST = { clients: 8, usersEach: 3 };
/** A sum must go wrong in `needed` bursts, because a slow timer may fire during one of them. */
const BURSTS = { needed: 3, most: 5 };

export interface BurstTools {
  /** Resolves to what the users should have added to each sum. Undefined if one of them has stopped. */
  readonly burst: () => Promise<Sums | undefined>;
  readonly read: () => Promise<Sums>;
  readonly leftMs: () => number;
  /** The shortest rest. */
  readonly quietMs: number;
}

/** Resolves to those of the sums `names` that lose updates in races. `rows` are the row counts, which must stay right. */
export async function lostInBursts(
  names: readonly string[],
  rows: readonly string[],
  { burst, read, leftMs, quietMs }: BurstTools,
): Promise<readonly string[]> {
  const hits = new Map(names.map((name) => [name, 0]));
  const isOpen = (): boolean => [...hits.values()].some((count) => count < BURSTS.needed);
  for (let round = 0; round < BURSTS.most && isOpen(); round += 1) {
    const [before, from] = [await read(), performance.now()];
    const due = await burst();
    const after = await read();
    // Each rest is longer than its burst and than the last rest, so that a timer cannot fire only during bursts.
    const restMs = Math.max(quietMs, performance.now() - from) * (1 + round / 2);
    if (due === undefined || restMs > leftMs()) break;
    await sleep(restMs);
    for (const name of growth(after, await read()).keys()) hits.delete(name);
    const wrong = growth(due, growth(before, after));
    if (rows.some((name) => wrong.has(name))) continue;
    for (const [name, count] of hits) hits.set(name, count + Number(wrong.has(name)));
  }
  return [...hits].flatMap(([name, count]) => (count >= BURSTS.needed ? name : []));
}

/** Plays one burst without duplicates and retries. */
export async function playBurst(journeys: readonly Journey[], transport: Transport): Promise<Sums | undefined> {
  const due = new Map<string, number>();
  const playClient = async (_: unknown, client: number): Promise<boolean> => {
    for (let turn = 0; turn < BURST.usersEach; turn += 1) {
      const [journey, user] = [journeys[(client + turn) % journeys.length], new User(client)];
      for (const step of journey?.steps ?? []) if ((await user.play(step, transport)).is !== "recorded") return false;
      for (const [name, amount] of journey?.unit ?? []) due.set(name, (due.get(name) ?? 0) + amount);
    }
    return true;
  };
  const ends = await Promise.all(Array.from({ length: BURST.clients }, playClient));
  return ends.includes(false) ? undefined : due;
}
