/** Chooses the requests of a harvest: a few for each route and set of changed tables. */
import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import type { Harvest, SuiteRequest } from "./harvest.ts";

export const READS = /^(GET|HEAD|OPTIONS)$/;
/** So many requests are kept for one route and set of tables, in case the real service refuses the first. */
export const REQUESTS_OF_A_WAY = 3;
/** If more GET routes than this write a table, it is taken for a table of sessions or a request log. */
const READERS_MAX = 3;

/** The order of the result does not depend on the order of the tests. */
export function chosenWays(all: readonly SuiteRequest[]): Pick<Harvest, "ways" | "notes"> {
  const usual = usualTablesIn(all);
  const ownTablesOf = ({ changed }: SuiteRequest) => changed.filter((table) => !usual.includes(table));
  const sorted = all.toSorted((one, other) => (one.route < other.route ? -1 : Number(one.route > other.route)));
  const routes = [...grouped(sorted, ({ route }) => route).values()].map((requests) => {
    // If no request of a route has written, those requests are still kept: a mock may have taken their writes.
    const writing = requests.filter((one) => ownTablesOf(one).length > 0);
    const byTables = grouped(writing.length > 0 ? writing : requests, (one) => `${ownTablesOf(one)} ${useOf(one)}`);
    const ways = [...byTables.keys()].sort().map((tables) => bestOf(byTables.get(tables) ?? []));
    return { ways, isReader: writing.length === 0 && READS.test(requests[0].method) };
  });
  const leftOut = routes.filter(({ isReader }) => isReader).slice(READERS_MAX);
  const note = `the trials leave out ${counted(leftOut.length, "reading route")} of the suite, which write only ${usual.join(", ")}, as many others do`;
  return {
    ways: routes.flatMap((route) => (leftOut.includes(route) ? [] : route.ways)),
    notes: leftOut.length > 0 ? [note] : [],
  };
}

/**
 * Returns a key for grouping requests. Two requests to one route get different keys if that route may later be split
 * between them, as with `/json?func=save` and `/json?func=load`.
 */
export function useOf({
  route,
  wordedRoute = route,
  handler = "",
}: Pick<SuiteRequest, "route" | "wordedRoute" | "handler">): string {
  return `${wordedRoute} ${handler}`;
}

export function usualTablesIn(all: readonly SuiteRequest[]): readonly string[] {
  const writes = all.flatMap(({ method, route, changed }) =>
    READS.test(method) ? changed.map((table) => ({ table, route })) : [],
  );
  return [...grouped(writes, ({ table }) => table)]
    .flatMap(([table, some]) => (new Set(some.map(({ route }) => route)).size > READERS_MAX ? table : []))
    .sort();
}

/** The requests whose tests have the fewest mocks come first. */
export function bestOf(requests: readonly SuiteRequest[]): readonly SuiteRequest[] {
  return requests.toSorted((one, other) => mocksOf(one) - mocksOf(other)).slice(0, REQUESTS_OF_A_WAY);
}

export function mocksOf({ replaced = [] }: Pick<SuiteRequest, "replaced">): number {
  return replaced.length;
}
