/**
 * Finds out whether a call got a new provider key only because Idemproof backdated the timestamp that the key is made
 * from. kept-times.ts avoids that if it can, but a timestamp that also ends the lease has to move.
 *
 * Each rerun gets the very rows that the wrong play had after its ageing, so random ids stay the same. If the same rows
 * give the same key a second later, and older timestamps give another, then the key comes from a stored time. A key
 * from the clock, from chance, or from a counter does not behave like that.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { remembered } from "../../../core/remembered.ts";
import { siteOf } from "../../../model/run/outbound.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { candidateIdOf } from "../../plans/planned-trial.ts";
import { isWrong } from "../ending/ending.ts";
import { shiftedStates } from "../state/shifted-states.ts";
import type { Played, TrialPlayer } from "../trial-player.ts";

const DAY_SECONDS = 86_400;
/**
 * Pairs of further seconds by which two reruns backdate. The later pairs change a key that has only the minute or the
 * date. The last one is so old that both of its reruns are past any retention.
 */
const MOVES = [
  [0, 1],
  [0, 60],
  [400 * DAY_SECONDS, 401 * DAY_SECONDS],
] as const;
/** The most reruns for one move. A right rerun says nothing: the paused request may have finished before a poll came. */
const PLAYS_MAX = 10;

/** For each route of a provider: the distinct keys that it got after the first ageing. */
export type Keys = ReadonlyMap<string, ReadonlySet<string>>;

/** Whether the wrong play proves nothing for this reason. If so, the run is inconclusive: it has seen a wrong call. */
export async function hasMovedKey(player: TrialPlayer, plan: TrialPlan, wrong: Played): Promise<boolean> {
  const { setting, candidates } = player.route;
  const { agedStates, agedTimes, base, end } = wrong.play;
  const sites = suspectsIn(wrong);
  const keysAfter = async (seconds: number): Promise<Keys> => {
    const givenStates = agedStates.map((aged) => {
      const moved = aged && shiftedStates(aged, base, -seconds, new Set(), (_, site) => agedTimes.has(site));
      // Keys of Redis expire as they did in the wrong play.
      return moved?.map((state, at) => ({ ...state, agedMs: aged?.states[at]?.agedMs ?? 0 }));
    });
    for (let left = seconds < DAY_SECONDS ? PLAYS_MAX : 1; left > 0; left -= 1) {
      const played = await player.play(plan, end.isSecondPlay ?? false, { givenStates });
      if (played && isWrong(played.review)) return keysOf(played);
    }
    return new Map();
  };
  const pause = () => sleep(1_000, undefined, { signal: setting.service.signal });
  const seconds = sites.length === 0 ? undefined : await moveThatChanges(sites, keysOf(wrong), keysAfter, pause);
  if (seconds === undefined) return false;
  // Only the move by one second is waited for. After a longer move, the key may depend on the age instead: a defect.
  const source = seconds === 1 ? "a stored time" : "a stored time or on its age";
  candidates.leaveOpen(
    { situation: player.situationOf(plan), id: candidateIdOf(plan), partner: player.named(plan).identity.partner },
    `the call to ${sites.join(", ")} depends on ${source}, which Idemproof must move to end a lease. Store the provider key in a column of its own`,
    { blocksPass: true },
  );
  return true;
}

/** The routes of providers with wrong calls. Empty unless each of them got a key after the ageing. */
export function suspectsIn(wrong: Played): readonly string[] {
  const { changes, mismatchedCalls = [] } = wrong.play.end;
  const keys = keysOf(wrong);
  if (keys.size === 0) return [];
  const called = changes.flatMap(({ kind, place }) => (kind === "call" ? place : []));
  const sites = [...new Set([...wrong.review.places.filter((place) => called.includes(place)), ...mismatchedCalls])];
  return sites.every((site) => keys.has(site)) ? sites : [];
}

/** Returns by how many seconds the stored times must move until each call gets another key. Undefined if none does. */
export async function moveThatChanges(
  sites: readonly string[],
  wrong: Keys,
  keysAfter: (seconds: number) => Promise<Keys>,
  pause: () => Promise<void>,
): Promise<number | undefined> {
  for (const [from, to] of MOVES) {
    const [usual, moved] = [from === 0 ? wrong : await keysAfter(from), await keysAfter(to)];
    if (moved.size === 0) break;
    const changedAt = (site: string): readonly string[] => {
      const [before, after] = [[...(usual.get(site) ?? [])], moved.get(site) ?? new Set()];
      // With fewer keys, the rerun may only have left out the takeover.
      return after.size < Math.min(before.length, 2) ? [] : before.filter((key) => !after.has(key));
    };
    if (sites.some((site) => changedAt(site).length === 0)) continue;
    await pause();
    const again = await keysAfter(from);
    const recurs = (site: string, keys: Iterable<string> = []) => [...keys].some((key) => again.get(site)?.has(key));
    if (sites.every((site) => recurs(site, changedAt(site)))) return to - from;
    if (sites.some((site) => !recurs(site, usual.get(site)))) break;
  }
  return undefined;
}

function keysOf({ play }: Played): Keys {
  const keys = new Map<string, Set<string>>();
  for (const call of play.callsAfterAgeing) {
    // A provider also refuses a known key if the moved time is in the payload.
    const key = call.result === "mismatch" ? call.digest : (call.key ?? call.undeclaredKey);
    if (key !== undefined) remembered(keys, siteOf(call), () => new Set()).add(key);
  }
  return keys;
}
