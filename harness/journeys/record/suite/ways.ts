/** Chooses the requests of a harvest: a few for each route and set of changed tables. */
import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import type { Harvest, SuiteRequest } from "./harvest.ts";

export const READS = /^(GET|HEAD|OPTIONS)$/;
/** A request that the real service refuses may have a sibling that it accepts. */
export const REQUESTS_OF_A_WAY = 3;
/** A table that more reading routes write is a part of any request, as a session or a request log is. */
const READERS_MAX = 3;

/** In an order that does not depend on that of the tests. */
export function chosenWays(all: readonly SuiteRequest[]): Pick<Harvest, "ways" | "notes"> {
  const usual = usualTablesIn(all);
  const ownTablesOf = ({ changed }: SuiteRequest) => changed.filter((table) => !usual.includes(table));
  const sorted = all.toSorted((one, other) => (one.route < other.route ? -1 : Number(one.route > other.route)));
  const routes = [...grouped(sorted, ({ route }) => route).values()].map((requests) => {
    // One that has written nothing of its own counts only if no other has, because a mock may have taken its work.
    const writing = requests.filter((one) => ownTablesOf(one).length > 0);
    const byTables = grouped(writing.length > 0 ? writing : requests, (one) => ownTablesOf(one).join());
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

export function usualTablesIn(all: readonly SuiteRequest[]): readonly string[] {
  const writes = all.flatMap(({ method, route, changed }) =>
    READS.test(method) ? changed.map((table) => ({ table, route })) : [],
  );
  return [...grouped(writes, ({ table }) => table)]
    .flatMap(([table, some]) => (new Set(some.map(({ route }) => route)).size > READERS_MAX ? table : []))
    .sort();
}

/** Those with the fewest mocks come first. */
export function bestOf(requests: readonly SuiteRequest[]): readonly SuiteRequest[] {
  return requests.toSorted((one, other) => mocksOf(one) - mocksOf(other)).slice(0, REQUESTS_OF_A_WAY);
}

export function mocksOf({ replaced = [] }: Pick<SuiteRequest, "replaced">): number {
  return replaced.length;
}
