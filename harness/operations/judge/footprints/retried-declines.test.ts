import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { CHARGE, callAt } from "../../../dev/testing/call-history.ts";
import { answer, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { OutboundCall } from "../../../model/run/outbound.ts";
import type { Sample, SampleWrite, Write } from "../../../model/run/writes.ts";
import { invariants } from "../invariants/list.ts";
import { judge } from "../judge.ts";

const KEY = "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e0";
const REFUSAL = answer(402, { status: "rejected" });
const UNSTORED = { result: "declined", cut: "before", isUnstored: true } as const;

/** Returns the writes of an operation with these numbers of debits and refunds. */
function writesOf(debits: number, refunds: number, status: string): readonly Write[] {
  const commits = debits + refunds;
  return [
    { table: "payouts", kind: "rows", net: 1, commits: 1, states: { [status]: 1 } },
    {
      table: "ledger",
      kind: "rows",
      net: commits,
      commits,
      states: { debit: debits, ...(refunds && { refund: refunds }) },
    },
    { table: "accounts", column: "balance", kind: "sum", net: 25 * (refunds - debits), commits },
  ];
}

interface Options {
  /** The number of debits of `op`. With 1, its retry skips the debit. */
  readonly debits: number;
  readonly refunds?: number;
  readonly isReplayed?: boolean;
  readonly hasBalance?: boolean;
  /** Whether refunds add no rows to the ledger. */
  readonly hasOnlyDebitRows?: boolean;
  /** What else `op` writes. */
  readonly more?: readonly Write[];
  readonly first?: Partial<OutboundCall>;
}

/** The first call of `op` is refused, and its client retries. `other` stays declined. The contract stores declines. */
function judged(options: Options) {
  const { debits, refunds = 1, isReplayed = false, hasBalance = true, first = UNSTORED } = options;
  const withoutRefunds = <One extends Write>(write: One): One => {
    const debit = options.hasOnlyDebitRows ? write.states?.["debit"] : undefined;
    return debit === undefined ? write : { ...write, net: debit, commits: debit, states: { debit } };
  };
  const kept = <One extends Write>(writes: readonly One[]) => writes.slice(0, hasBalance ? 3 : 2).map(withoutRefunds);
  const sketch = new HistorySketch()
    .withoutGroundTruth()
    .fault("processor", { operation: "op" }, 0, 10)
    .attempt({ key: `${KEY}1` }, 0, 10, REFUSAL)
    .attempt({ key: `${KEY}1` }, 20, 30, isReplayed ? REFUSAL : answer(201))
    .attempt({ operation: "other", key: `${KEY}2` }, 40, 50, REFUSAL);
  const traits = [["named", "marker", "in-response"], ["named", "link", "amount"], ["amount"]] as const;
  const clean = writesOf(1, 0, "paid").map(
    (write, index): SampleWrite => ({ ...write, traits: traits[index] ?? [], transactions: [0] }),
  );
  const reading = {
    written: [
      {
        references: ["op"],
        writes: [...kept(writesOf(debits, refunds, isReplayed ? "rejected" : "paid")), ...(options.more ?? [])],
      },
      { references: ["other"], writes: kept(writesOf(1, 1, "rejected")) },
    ],
    untied: [],
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map(
      (kind): Sample => ({ endpoint: "create", kind, request: '/orders {"reference":""}', writes: kept(clean) }),
    ),
    rules: { count: [], ignore: [], queried: [], records: [] },
  };
  const tie = { reference: "other", endpoint: "create", by: "name" } as const;
  const outbound = {
    calls: [callAt(5, first), ...(isReplayed ? [] : [callAt(25)]), callAt(45, { result: "declined", key: "o", tie })],
    footprints: { create: [{ ...CHARGE, count: 1, isAwaited: true, isNamed: true }] },
    uncertain: [],
    called: ["pay"],
    refusedHosts: [],
  };
  const events = sketch.events().map((event): Event => {
    const plain = event.type === "run" ? event.run.endpoints["create"] : undefined;
    if (event.type !== "run" || plain === undefined) return event;
    const create = { ...plain, isDownstream: true, mainCall: { ...CHARGE, isRequired: true } };
    const dependencies = { pay: { honoursKeys: true, atMostOnce: false } };
    return { ...event, run: { ...event.run, endpoints: { create }, dependencies, undecided: "inconclusive" } };
  });
  const found = judge(
    historyOf([
      ...events,
      { type: "written", at: 0, stage: "calm", reading },
      { type: "calls", at: 0, stage: "calm", outbound },
    ]),
    invariants,
  );
  return {
    found,
    failed: found.invariants.flatMap(({ invariant: { id }, result }) => (result === "fail" ? id : [])),
    questions: found.history.watchedTables?.warnings.map(({ name }) => name),
  };
}

const CLEAN = { failed: [], questions: [] };

test("a retry that makes the refused call without its debit has lost that debit", () => {
  const { found, failed } = judged({ debits: 1 });
  expect(failed).toEqual(["totals-count-once"]);
  const report = JSON.stringify(reportOf(found));
  expect(report).toContain("is 0 after 2 attempts, but -25 after a clean request");
  expect(report).toContain("redo-all-after-decline");
  expect(report).not.toContain("name no operation");
});

test("a retry may get the refusal again, or execute the whole operation", () => {
  for (const hasBalance of [true, false]) {
    expect(judged({ debits: 1, isReplayed: true, hasBalance })).toMatchObject(CLEAN);
    expect(judged({ debits: 2, hasBalance })).toMatchObject(CLEAN);
  }
});

test("a retry may use a debit that the refused attempt has kept, but may not add a second one", () => {
  expect(judged({ debits: 1, refunds: 0 })).toMatchObject(CLEAN);
  expect(judged({ debits: 2, refunds: 0 }).failed).toContain("totals-count-once");
});

test("a second debit row is no duplicate if the balance shows that the first was taken back", () => {
  expect(judged({ debits: 2, hasOnlyDebitRows: true })).toMatchObject(CLEAN);
  expect(judged({ debits: 2, refunds: 0, hasOnlyDebitRows: true }).failed).toContain("totals-count-once");
  expect(judged({ debits: 1, hasOnlyDebitRows: true }).failed).toEqual(["totals-count-once"]);
});

test("a row that only the refused attempt writes raises no question", () => {
  const more = [{ table: "errors", kind: "rows", net: 1, commits: 1 }] as const;
  expect(judged({ debits: 2, more })).toMatchObject(CLEAN);
});

test("without a balance, a debit that stays refunded raises a question", () => {
  expect(judged({ debits: 1, hasBalance: false })).toMatchObject({ failed: [], questions: ["ledger"] });
});

test("the promise that a decline is final covers only a decline, and the loss counts after both", () => {
  const first = { result: "declined", cut: "before" } as const;
  expect(judged({ debits: 2, first }).failed).toEqual(["error-policy-is-kept"]);
  expect(judged({ debits: 1, first }).failed).toEqual(["totals-count-once", "error-policy-is-kept"]);
});
