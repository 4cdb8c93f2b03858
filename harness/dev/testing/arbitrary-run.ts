/**
 * Generates small random runs that cover every source of effects: a query, totals, table writes, the payment
 * processor's records, and calls to dependencies. Most operations are correct, so runs often pass or have only one kind
 * of harm.
 */
import fc from "fast-check";
import type { Event, RunFacts } from "../../model/run/event.ts";
import type { OutboundCall } from "../../model/run/outbound.ts";
import type { Sample, SampleWrite, TableReading, Trait, Write } from "../../model/run/writes.ts";
import type { Limit } from "../../model/target/harm.ts";
import { answer, effect, HistorySketch, lost } from "./history-builder.ts";

const REPLAYED = { "idempotency-replayed": "true" };
const CHARGE = { dependency: "stripe", route: "POST /v1/charges", noun: "charge" };
const MAIL = { dependency: "mail", route: "POST /send", noun: "call" };

export function mostly<Value>(usual: Value, ...others: readonly Value[]): fc.Arbitrary<Value> {
  return fc.oneof({ weight: 7, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom(...others) });
}

/** How many effects of the operation one source reports. */
const times = mostly(1, 0, 2);

/** A request and its retry. `counts` is the final number of effects in each source. */
const usual = fc.record({
  first: mostly<"success" | "lost" | 400 | 500>("success", "lost", 400, 500),
  retry: mostly<"replay" | "other" | 400 | 409>("replay", "other", 400, 409),
  isOverlapping: fc.boolean(),
  counts: fc.record({ rows: times, total: times, notes: times, charges: times, mails: times }),
});

/** An operation whose first request fails and whose retry gets a 400. It has none, some, or all of its effects. */
const refused = fc.record({
  first: fc.constantFrom("lost" as const, 500 as const, 400 as const),
  retry: fc.constant(400 as const),
  isOverlapping: fc.constant(false),
  counts: fc
    .tuple(fc.constantFrom(0, 1), fc.constantFrom(0, 1))
    .map(([rows, charges]) => ({ rows, total: rows, notes: rows, charges, mails: charges })),
});

const operation = fc.oneof({ weight: 6, arbitrary: usual }, { weight: 1, arbitrary: refused });

type Operation = (typeof usual extends fc.Arbitrary<infer Value> ? Value : never) & { readonly name: string };

const LIMIT: Limit = { harm: "twice", when: "concurrent", says: "It can happen", source: "README" };

export const anyRun: fc.Arbitrary<readonly Event[]> = fc
  .record({
    operations: fc.array(operation, { minLength: 1, maxLength: 2 }),
    hasQuery: fc.boolean(),
    hasTotals: fc.boolean(),
    hasTables: fc.boolean(),
    calls: fc.constantFrom("none", "processor", "dependencies"),
    hasCrash: fc.boolean(),
    limits: mostly<readonly Limit[]>([], [LIMIT]),
    ending: mostly<"done" | "failed" | "interrupted">("done", "failed", "interrupted"),
  })
  .map(({ hasQuery, hasTotals, hasTables, calls, hasCrash, limits, ending, ...drawn }) => {
    const operations = drawn.operations.map((one, index): Operation => ({ ...one, name: `op${index}` }));
    const sketch = new HistorySketch();
    if (hasCrash) sketch.fault("kill-replica", { replica: 0 }, 5, 15);
    for (const one of operations) send(sketch, one);
    if (!hasQuery) sketch.withoutGroundTruth();
    sketch.books(each(operations, "rows", ({ name }) => effect(name)));
    const totals = operations.map(({ name, counts }) => effect(name, { balance: String(5 * counts.total) }));
    if (hasTotals) sketch.totals({ balance: "5" }, totals);
    if (calls === "processor")
      sketch.account(each(operations, "charges", ({ name }) => ({ result: "charged", key: name, reference: name })));
    const events = sketch.events().map((event): Event => {
      if (event.type === "ended") return { ...event, ending };
      return event.type === "run" ? { ...event, run: { ...factsOf(event.run, calls), limits } } : event;
    });
    return [
      ...events,
      ...(hasTables ? [{ type: "written", at: 0, stage: "calm", reading: readingOf(operations) } as const] : []),
      ...(calls === "dependencies" ? [callsOf(operations)] : []),
    ];
  });

function send(sketch: HistorySketch, { name, first, retry, isOverlapping }: Operation): void {
  const who = { operation: name, key: `3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1${name}`, persistent: true };
  const result = answer(201, { id: name });
  sketch.attempt(who, 0, 20, first === "success" ? result : first === "lost" ? lost : answer(first));
  const again = { replay: answer(201, { id: name }, REPLAYED), other: answer(201, { id: `${name}-2` }) };
  sketch.attempt(who, isOverlapping ? 10 : 30, 50, typeof retry === "number" ? answer(retry) : again[retry]);
}

function each<Item>(
  operations: readonly Operation[],
  source: keyof Operation["counts"],
  itemOf: (operation: Operation) => Item,
): Item[] {
  return operations.flatMap((one) => Array.from({ length: one.counts[source] }, () => itemOf(one)));
}

function factsOf(run: RunFacts, calls: string): RunFacts {
  const { create } = run.endpoints;
  if (create === undefined) return run;
  if (calls === "none") return { ...run, endpoints: { create } };
  if (calls === "processor") return { ...run, endpoints: { create: { ...create, isDownstream: true } } };
  return {
    ...run,
    endpoints: { create: { ...create, isDownstream: true, mainCall: { ...CHARGE, isRequired: true } } },
    dependencies: { stripe: { honoursKeys: true, atMostOnce: false }, mail: { honoursKeys: false, atMostOnce: false } },
  };
}

function rows(table: string, net: number): Write {
  return { table, kind: "rows", net, commits: net, states: { usual: net } };
}

/**
 * Builds the observed table writes. The row of `orders` appears in the response, so it is clearly an effect. The role
 * of `notes` is unclear, so the judge may ask the user about it.
 */
function readingOf(operations: readonly Operation[]): TableReading {
  const learned = (table: string, traits: readonly Trait[], net: number, transaction: number): SampleWrite => ({
    ...rows(table, net),
    traits: ["named", ...traits],
    transactions: [transaction],
  });
  const growsWithRetries = operations.some(({ counts }) => counts.notes > 1);
  const sample = (kind: Sample["kind"]): Sample => ({
    endpoint: "create",
    kind,
    request: '/orders {"reference":""}',
    writes: [
      learned("orders", ["marker", "in-response"], 1, 0),
      learned("notes", [], kind === "retried" && growsWithRetries ? 2 : 1, 1),
    ],
  });
  return {
    written: operations.map(({ name, counts }) => ({
      references: [name],
      writes: [rows("orders", counts.rows), rows("notes", counts.notes)].filter(({ net }) => net > 0),
    })),
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map(sample),
    rules: { count: [], ignore: [], queried: [], records: [] },
  };
}

function callsOf(operations: readonly Operation[]): Event {
  const callTo =
    (site: typeof CHARGE) =>
    ({ name }: Operation): OutboundCall => ({
      ...site,
      at: 10_000,
      key: null,
      result: "executed",
      tie: { reference: name, endpoint: "create", by: "name" },
    });
  const usual = { count: 1, isAwaited: true, isNamed: true };
  const outbound = {
    calls: [...each(operations, "charges", callTo(CHARGE)), ...each(operations, "mails", callTo(MAIL))],
    footprints: { create: [CHARGE, MAIL].map((site) => ({ ...site, ...usual })) },
    uncertain: [],
    called: ["stripe", "mail"],
    refusedHosts: [],
  };
  return { type: "calls", at: 0, stage: "calm", outbound };
}
