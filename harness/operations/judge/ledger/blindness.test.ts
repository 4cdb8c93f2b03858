import { expect, test } from "vitest";
import type { RunFacts } from "../../../model/run/event.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import { summaryOf } from "../footprints/summary.ts";
import { undecidedReasons } from "./questions.ts";

/** The operation calls a provider, and also writes to a table that the change log cannot show. */
function reasonsOf(facts: object, ignore: readonly string[] = []): readonly string[] {
  const run = {
    books: {},
    endpoints: { pay: { isDownstream: true } },
    needsEffects: true,
    ...facts,
  } as unknown as RunFacts;
  const rules = { count: [], ignore, queried: [], records: [] };
  const reading = { written: [], samples: [], quiet: true, omitted: [], gaps: { unseen: ["ledger"] }, rules };
  const watchedTables = summaryOf(run, new Map(), [reading], rules);
  return undecidedReasons({ run, scenarios: [], watchedTables } as unknown as RunHistory);
}

test("a written table that no change log shows prevents a pass, and the reason names each way out", () => {
  expect(reasonsOf({})).toEqual([expect.stringMatching(/ledger.*`effects`.*tables\.ignore.*tables\.undecided: warn/)]);
});

test("a query, an ignored table, or the choice to judge only responses allows the pass", () => {
  expect(reasonsOf({ books: { effects: true } })).toEqual([]);
  expect(reasonsOf({}, ["ledger"])).toEqual([]);
  expect(reasonsOf({ needsEffects: undefined })).toEqual([]);
});
