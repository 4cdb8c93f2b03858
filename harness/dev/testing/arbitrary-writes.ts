/**
 * Random runs with watched tables. They have calibration samples, and writes that do or do not name their operation.
 * Each table `t<n>` may have a column `c<n>`.
 */
import fc from "fast-check";
import type { Event } from "../../model/run/event.ts";
import type { Sample, SampleWrite, TableReading, Trait, Write } from "../../model/run/writes.ts";
import { mostly } from "./arbitrary-run.ts";
import { answer, HistorySketch, lost } from "./history-builder.ts";

const OPERATIONS = ["op0", "op1", "op2", "op3"];
/** Each operation gets a time slot of this length, so that the judge can attribute a write by its time. */
const TURN_MS = 200;
const TRAITS = ["marker", "key", "with-key", "amount", "in-response", "request", "link", "quantity"] as const;

/** `slip` lists the operations that get an extra or a missing write. */
const table = fc.record({
  kind: fc.constantFrom<Write["kind"]>("rows", "rows", "sum", "state"),
  step: fc.constantFrom(1, -30),
  traits: fc.subarray<Trait>([...TRAITS], { maxLength: 3 }),
  isTied: mostly(true, false),
  isPerAttempt: mostly(false, true),
  transaction: fc.nat(1),
  slip: fc.option(fc.record({ of: fc.subarray(OPERATIONS, { minLength: 1 }), by: fc.constantFrom(-1, 1) }), {
    freq: 2,
  }),
});

type Table = typeof table extends fc.Arbitrary<infer Value> ? Value : never;

export const anyWrites: fc.Arbitrary<readonly Event[]> = fc
  .record({
    tables: fc.array(table, { minLength: 1, maxLength: 3 }),
    count: mostly<readonly string[]>([], ["t0"], ["t0.c0"]),
    hasCrash: fc.boolean(),
    mustDecide: fc.boolean(),
  })
  .map(({ tables, count, hasCrash, mustDecide }) => {
    const sketch = new HistorySketch().withoutGroundTruth();
    if (hasCrash) sketch.fault("kill-replica", { replica: 0 }, 5, 15);
    for (const [index, operation] of OPERATIONS.entries()) {
      const [who, from] = [{ operation, key: `3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e0${index}` }, index * TURN_MS];
      sketch.attempt(who, from, from + 20, hasCrash && index === 0 ? lost : answer(201, { id: operation }));
      if (attemptsOf(index) > 1)
        sketch.attempt(who, from + 30, from + 50, answer(201, { id: operation }, { "idempotency-replayed": "true" }));
    }
    const events = sketch.events().map((event): Event => {
      const create = event.type === "run" && event.run.endpoints["create"];
      if (event.type !== "run" || !create) return event;
      const undecided = mustDecide && { undecided: "inconclusive" as const };
      return { ...event, run: { ...event.run, endpoints: { create }, ...undecided } };
    });
    return [...events, { type: "written", at: 0, stage: "calm", reading: readingOf(tables, count) } as const];
  });

function attemptsOf(operation: number): number {
  return operation < 2 ? 2 : 1;
}

function readingOf(tables: readonly Table[], count: readonly string[]): TableReading {
  const writesOf = (operation: number, isTied: boolean): readonly Write[] =>
    tables.flatMap((one, index) => {
      const slip = one.slip?.of.includes(`op${operation}`) ? one.slip.by : 0;
      const times = (one.isPerAttempt ? attemptsOf(operation) : 1) + slip;
      return one.isTied === isTied && times > 0 ? writeOf(one, index, times) : [];
    });
  const sampleOf = (kind: Sample["kind"]): Sample => ({
    endpoint: "create",
    kind,
    request: '/orders {"reference":""}',
    writes: tables.map(
      (one, index): SampleWrite => ({
        ...writeOf(one, index, kind === "retried" && one.isPerAttempt ? 2 : 1),
        traits: [one.isTied ? "named" : "untied", ...one.traits],
        transactions: [one.transaction],
      }),
    ),
  });
  return {
    written: OPERATIONS.map((name, index) => ({ references: [name], writes: writesOf(index, true) })),
    untied: OPERATIONS.flatMap((_, index) => {
      const [writes, at] = [writesOf(index, false), (index * TURN_MS + 10) * 1000];
      return writes.length === 0 ? [] : { writes, spans: [{ from: at, until: at }] };
    }),
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map(sampleOf),
    rules: { count, ignore: [], queried: [], records: [] },
  };
}

function writeOf({ kind, step }: Table, index: number, times: number): Write {
  const site = { table: `t${index}`, kind, commits: times, ...(kind !== "rows" && { column: `c${index}` }) };
  return kind === "sum" ? { ...site, net: times * step } : { ...site, net: times, states: { usual: times } };
}
