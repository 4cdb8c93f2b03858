/** Runs every interleaving with one switch of each pair of members. Each interleaving is a trial. */
import { FLOOR_SWITCHES } from "../../model/run/interleaving.ts";
import { InterleavingSearch } from "../../store-proxy/interleaving-search.ts";
import { schedulerPartsOf } from "../interleavings/interleavings.ts";
import { recordInterleaving } from "../interleavings/record-interleaving.ts";
import { runInterleaving, type SchedulerOptions } from "../interleavings/scheduler.ts";
import type { Group, Member } from "./group.ts";
import type { TrialTools } from "./trial.ts";
import type { TrialPlayer } from "./trial-player.ts";

/** Some database clients end a transaction by themselves, the earliest after 5 s. */
const HELD_MS = 4_000;
/** Limit for the interleavings of one pair. The report says how many were left. */
const PAIR_MS = 60_000;

type Pair = readonly [Member, Member];
type Parts = Pick<SchedulerOptions, "blockersOf" | "catalogueOf" | "habits">;

export async function playInterleavings(tools: TrialTools, { members }: Group, player: TrialPlayer): Promise<void> {
  const { running, signal, habits } = tools.stage;
  await using waits = await running.lockWaits(signal);
  const parts = { ...(await schedulerPartsOf(waits)), habits };
  // The other parts of the run race a delivery with itself.
  const pairs = members.flatMap((one, index) =>
    members.slice(one.way === "request" ? index : index + 1).map((other): Pair => [one, other]),
  );
  for (const pair of pairs) await playPair(tools, pair, player, parts);
}

async function playPair(tools: TrialTools, pair: Pair, player: TrialPlayer, parts: Parts): Promise<void> {
  const { stage, scenario } = tools;
  const { running, signal, now, journal } = stage;
  const isTwin = pair[0] === pair[1];
  const endpoint = isTwin ? `${pair[0].name} twice` : `${pair[0].name} and ${pair[1].name}`;
  const search = new InterleavingSearch(isTwin ? "at-start" : "none");
  const endsAt = performance.now() + PAIR_MS;
  let [played, missed] = [0, 0];
  while (search.level <= FLOOR_SWITCHES && performance.now() < endsAt) {
    const interleaving = search.next();
    if (interleaving === null) break;
    await player.playOwn(
      { kind: "interleaving", words: `${endpoint}, interleaved`, variant: "plain" },
      async (trial) => {
        const built = [trial.build(pair[0], 0), trial.build(pair[1], 1)] as const;
        const requestOf = (side: 0 | 1) => {
          const proxy = running.storeProxies[side];
          if (proxy === undefined) throw new Error("an interleaving needs two replicas with a store proxy each");
          return { proxy, keyNames: [trial.marker], send: () => trial.sendBuilt([pair[side]], [built[side]]) };
        };
        const scheduled = await runInterleaving(
          [requestOf(0), requestOf(1)],
          { moves: interleaving.plan },
          { ...parts, isHarmless: (move) => search.isHarmless(move), now, signal, until: performance.now() + HELD_MS },
        );
        played += 1;
        if (scheduled.followed !== "exactly") parts.habits.startsTogether = false;
        if (scheduled.followed === "not" || scheduled.isCutShort) missed += 1;
        if (scheduled.followed !== "not") search.learn(interleaving, scheduled.moves, scheduled.planned);
        recordInterleaving(tools, { start: "fresh", endpoint }, built, { ...scheduled, number: played });
      },
    );
  }
  const left = search.left();
  journal.record({
    ...{ type: "explored", at: now(), scenario, endpoint, start: "fresh", played, left },
    switches: left === 0 ? null : search.level - 1,
    ...(missed > 0 && { gaps: [`${missed} of ${played} interleavings did not run in the planned order`] }),
  });
}
