import fc from "fast-check";
import { expect, test } from "vitest";
import {
  type Pending,
  type Program,
  type Query,
  SimulatedRequests,
  type Transaction,
} from "../../dev/testing/simulated-requests.ts";
import { InterleavingSearch, type Symmetry } from "./interleaving-search.ts";
import { moveWithId } from "./move.ts";

type Pair = readonly [Program, Program];

/** Runs the search up to `levelMax`. After its planned moves, an interleaving continues the request that moved last. */
function searched(pair: Pair, { levelMax = Infinity, symmetry = "none" as Symmetry } = {}) {
  const search = new InterleavingSearch(symmetry);
  const runs: SimulatedRequests[] = [];
  while (search.left(levelMax) > 0) {
    const interleaving = search.next();
    if (interleaving === null) break;
    const run = new SimulatedRequests(pair);
    for (const id of interleaving.plan) run.make(moveWithId(id, run.ready) as Pending);
    while (run.ready.length > 0) {
      const own = run.ready.filter(({ side }) => side === (run.moves.at(-1)?.side ?? 0));
      run.make((own.find((move) => search.isHarmless(move)) ?? own[0] ?? run.ready[0]) as Pending);
    }
    search.learn(interleaving, run.moves);
    runs.push(run);
  }
  return { runs, outcomes: new Set(runs.map(({ outcome }) => outcome)) };
}

/** Finds all outcomes by brute force, without merging equivalent interleavings. */
function allOutcomes(pair: Pair, switchesMax = Infinity): Set<string> {
  const outcomes = new Set<string>();
  const open = [{ choices: [] as number[], switches: 0 }];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const run = new SimulatedRequests(pair);
    for (const choice of next.choices) run.make(run.ready[choice] as Pending);
    if (run.ready.length === 0) outcomes.add(run.outcome);
    const last = run.ready.find(({ side }) => side === run.moves.at(-1)?.side);
    for (const [choice, { side }] of run.ready.entries()) {
      const switches = next.switches + Number(last !== undefined && last.side !== side);
      if (switches <= switchesMax) open.push({ choices: [...next.choices, choice], switches });
    }
  }
  return outcomes;
}

const query: fc.Arbitrary<Query> = fc.record({
  isWrite: fc.boolean(),
  isClaim: fc.boolean(),
  keepsLock: fc.boolean(),
  table: fc.constantFrom("a", "b", "c"),
  when: fc.constantFrom("always", "always", "empty", "written"),
});
const transaction = fc.record({ queries: fc.array(query, { minLength: 1, maxLength: 2 }), hasSnapshot: fc.boolean() });

function pairs(parallelMax: number, stepsMax: number): fc.Arbitrary<Pair> {
  const stage = fc.array(transaction, { minLength: 1, maxLength: parallelMax });
  const program = fc.array(stage, { minLength: 1, maxLength: 3 });
  const stepsOf = ({ queries }: Transaction) => queries.length + Number(queries.some(({ isWrite }) => isWrite));
  return fc
    .tuple(program, program)
    .filter((pair) => pair.flat(2).reduce((sum, one) => sum + stepsOf(one), 0) <= stepsMax);
}

const RUNS = 30;
const SLOW_MS = 120_000;

test.each([
  ["one statement at a time", pairs(1, 11)],
  ["parallel statements", pairs(2, 9)],
])(
  "the search reaches the same outcomes as trying everything, with %s",
  (_, arbitrary) => {
    fc.assert(
      fc.property(arbitrary, (pair) => void expect(searched(pair).outcomes).toEqual(allOutcomes(pair))),
      { numRuns: RUNS },
    );
  },
  SLOW_MS,
);

test.each([1, 2])(
  "merging loses no outcome that at most %i switches reach",
  (levelMax) => {
    fc.assert(
      fc.property(pairs(1, 14), (pair) => {
        const { outcomes } = searched(pair, { levelMax });
        expect([...allOutcomes(pair, levelMax)].filter((one) => !outcomes.has(one))).toEqual([]);
      }),
      { numRuns: RUNS },
    );
  },
  SLOW_MS,
);

test.each(["at-start", "everywhere"] as const)(
  "symmetry %s loses only mirror images",
  (symmetry) => {
    const mirrored = (outcome: string) => {
      const [results, tables] = JSON.parse(outcome.replace(/\b[01](?=\.\d+\.)/g, (side) => `${1 - Number(side)}`));
      return JSON.stringify([results.sort(), tables]);
    };
    const equalPairs = pairs(1, 7).map(([program]): Pair => [program, program]);
    fc.assert(
      fc.property(equalPairs, (pair) => {
        const outcomes = [...searched(pair, { symmetry }).outcomes];
        expect(new Set([...outcomes, ...outcomes.map(mirrored)])).toEqual(allOutcomes(pair));
      }),
      { numRuns: RUNS },
    );
  },
  SLOW_MS,
);

const alone = (isWrite: boolean, table: string) => [
  { queries: [{ isWrite, table, when: "always" as const }], hasSnapshot: false },
];
const twice = (program: Program) => searched([program, program], { symmetry: "at-start", levelMax: 1 }).runs;

test("reads of tables that neither request writes add no interleaving", () => {
  const core = [alone(false, "keys"), alone(true, "keys")];
  const reads = Array.from({ length: 100 }, (_, index) => alone(false, `lookup_${"x".repeat(index % 9)}`));
  expect(twice([alone(false, "keys"), ...reads, alone(true, "keys"), ...reads])).toHaveLength(twice(core).length);
});

test("the first switch lies between a read and a write of one table", () => {
  const writes = ["a", "b", "c"].map((table) => alone(true, table));
  const [, second] = twice([...writes, alone(false, "keys"), alone(true, "keys")]);
  const beforeSwitch = second?.moves[second.moves.findIndex(({ side }) => side === 1) - 1];
  expect(beforeSwitch?.access.reads).toEqual(new Set(["keys"]));
});

test("of two equal requests the first one begins", () => {
  expect(new Set(twice([alone(false, "a"), alone(true, "a")]).map(({ moves }) => moves[0]?.side))).toEqual(
    new Set([0]),
  );
});
