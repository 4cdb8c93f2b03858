/**
 * A stored total (a sum) may be wrong after a load test because of lost updates, or because a timer has changed it. To
 * tell these apart, this file alternates short bursts of concurrent users with idle pauses. Lost updates make the sum
 * wrong in the bursts, and never change it during a pause.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Transport } from "../traffic/transport.ts";
import type { Journey } from "./journey.ts";
import { growth, type Sums } from "./sums.ts";
import { User } from "./user.ts";

/** The size of a burst. Each client acts as several users one after another, so that different requests overlap. */
const BURST = { clients: 8, usersEach: 3 };
/**
 * At most `most` bursts run. A stored total counts as losing updates only if it goes wrong in `needed` bursts, because
 * a timer of the service may change it during one burst by chance.
 */
const BURSTS = { needed: 3, most: 5 };

export interface BurstTools {
  /** Runs one burst. Resolves to the expected change of each stored total, or undefined if a user could not finish. */
  readonly burst: () => Promise<Sums | undefined>;
  readonly read: () => Promise<Sums>;
  readonly leftMs: () => number;
  /** The shortest idle pause after a burst. */
  readonly quietMs: number;
}

/**
 * Resolves to the stored totals among `names` that lose updates under concurrent requests. `rows` names the tables
 * whose rows are counted. A burst is ignored if it adds a wrong number of rows to one of these tables.
 */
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
    // Pause for at least as long as the burst took, and multiply that time by more in each round. A periodic timer of
    // the service then cannot fire during every burst but miss every pause.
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

/** Plays one burst of concurrent users, who send no duplicates and no retries. */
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
