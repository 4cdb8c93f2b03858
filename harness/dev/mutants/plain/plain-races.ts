/** Races each two requests of a service's `rivals.mjs`. A race must end as one of their two sequences does. */
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { effectsOf, type PlainService } from "./plain-service.ts";
import { beginTrouble, delayWrites } from "./trouble.ts";

interface Rivals {
  /** Creates what the requests need, and returns them by name. */
  readonly prepare: () => Promise<Readonly<Record<string, () => Promise<unknown>>>>;
}

const WRITE_SECONDS = 0.06;
/** Shorter than a write, so that the second request arrives before the first one commits. */
const HEAD_START_MS = 20;

export async function harmOfRaces(
  path: string,
  service: PlainService,
  queries: readonly string[],
): Promise<string | undefined> {
  const { prepare }: Rivals = await import(String(pathToFileURL(path)));
  const begin = async () => {
    await beginTrouble(service.database, {});
    service.provider.effects.clear();
    return await prepare();
  };
  const play = async (first: string, second: string, how: "in turn" | "at once"): Promise<string> => {
    const requests = await begin();
    if (how === "at once") await delayWrites(service.database, WRITE_SECONDS);
    // The service may refuse either request.
    const running = Promise.allSettled([requests[first]?.()]);
    await (how === "at once" ? sleep(HEAD_START_MS) : running);
    await Promise.allSettled([running, requests[second]?.()]);
    return await effectsOf(service, queries);
  };
  const names = Object.keys(await begin());
  for (const one of names)
    for (const other of names) {
      const expected = new Set([await play(one, other, "in turn"), await play(other, one, "in turn")]);
      const actual = await play(one, other, "at once");
      if (!expected.has(actual))
        return `after a race of ${one} with ${other}: ${actual}, not ${[...expected].join(" or ")}`;
    }
  return undefined;
}
