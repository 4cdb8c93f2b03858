/** Runs each search for limits once for a route, and shares its results with the route's later searches. */

import { onceFor } from "../../../../core/once-for.ts";
import type { CandidateName } from "../../../play/candidate-log.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { countedInRedis } from "./checks.ts";
import { accountFor } from "./limit-candidates.ts";
import type { Found, Limit, LimitProbe } from "./limit-probe.ts";
import type { Move } from "./moves.ts";
import { searchLimits } from "./search.ts";
import { levelOf } from "./stored-parameters.ts";
import { parametersOf, type Stored } from "./stored-probe.ts";

interface Wanted extends Pick<LimitProbe, "amounts" | "mayHideCounter" | "headroom" | "repeat"> {
  readonly name: Omit<CandidateName, "situation">;
  readonly stored: Stored;
  readonly moves: readonly Move[];
}

const memoryOf = onceFor((_: RouteRun) => ({
  /** The results of finished searches. If the scheduler interrupts this route, they are reused when it resumes. */
  searches: new Map<string, Found>(),
  /** For each searched number, such as a balance: the values at which it has reached a limit. */
  levels: new Map<string, number[]>(),
  /**
   * Pairs of a request and a stored number that never caused its refusal. Later searches for limits skip these pairs.
   */
  ignored: new Set<string>(),
}));

export async function limitsOf(
  route: JourneyRoute,
  { name, stored, moves, ...probe }: Wanted,
): Promise<readonly Limit[]> {
  const { searches, levels, ignored } = memoryOf(route.run);
  const { members, from, hasHeadroom, tables, numbers } = stored;
  const id = JSON.stringify([name, members, from.story, route.plays.restoring]);
  const known = searches.get(id);
  if (known) return known.limits;
  const { counters, quotas, remainders } = parametersOf(route, stored, moves, levels);
  const factsOf = (parameter: string): readonly string[] => {
    const own = moves.filter((move) => move.id === parameter);
    // Let later searches reuse "no limit found" only for a stored number that both requests change, such as a stock.
    // For a sum or a count, the search adds rows that fit these two requests, so other requests may still hit a limit.
    if (own.some(({ kind, theirStep }) => kind !== "cell" || theirStep === 0)) return [];
    return members
      .slice(own.length > 0 ? 0 : 1)
      .map((member) => `${member} ${parameter} ${own.map(({ row }) => row.id)}`);
  };
  const isIgnored = (parameter: { readonly id: string }): boolean =>
    factsOf(parameter.id).some((fact) => ignored.has(fact));
  const [ids, areIgnored] = [counters.map((one) => one.id), counters.every(isIgnored)];
  const parameters = { counters: areIgnored ? [] : counters, quotas: quotas.filter((one) => !isIgnored(one)) };
  const found = await searchLimits({ ...probe, ...parameters, remainders, hasHeadroom });
  searches.set(id, found);
  for (const fact of found.free.flatMap(factsOf)) ignored.add(fact);
  for (const move of moves.filter((one) => one.id in found.stops)) {
    const requests = (found.stops[move.id] ?? 0) * numbers.grain + Math.max(1, move.theirStep / move.step);
    levels.set(move.id, [...(levels.get(move.id) ?? []), levelOf(move, tables) + requests * move.step]);
  }
  const unreached = hasHeadroom && found.limits.length === 0 ? countedInRedis(stored.steps, numbers.changes) : [];
  const unchecked = numbers.moves.flatMap((move) => (ids.includes(move.id) ? [] : move.id));
  accountFor(
    route.run.candidates,
    name,
    { free: areIgnored ? ids : found.free, open: [...found.open, ...unreached], unchecked },
    ids,
  );
  return found.limits;
}
