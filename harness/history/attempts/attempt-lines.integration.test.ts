import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { attempts, outcomes, plain } from "../../dev/testing/arbitrary-attempt.ts";
import { HistorySketch } from "../../dev/testing/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import type { RunHistory } from "../../model/run/history.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { HistoryBuilder } from "../history-builder.ts";
import { linesOf } from "../lines.ts";
import { readHistory } from "../read-history.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-attempt-lines-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** Events that repeat a few requests and responses many times, as a real run does. */
const events: fc.Arbitrary<readonly Event[]> = fc
  .tuple(fc.array(attempts, { minLength: 1, maxLength: 3 }), fc.array(outcomes, { minLength: 1, maxLength: 3 }))
  .chain(([someAttempts, someOutcomes]) =>
    fc.array(
      fc.record({
        attempt: fc.constantFrom(...someAttempts),
        outcome: fc.option(fc.constantFrom(...someOutcomes)),
        id: fc.constantFrom(...IDS),
        replica: fc.nat(12),
        at: fc.nat(2_000),
        lasts: fc.nat(50),
      }),
      { maxLength: 30 },
    ),
  )
  .map((list) => {
    const inOrder: Event[] = [];
    for (const { attempt, outcome, id, replica, at, lasts } of list) {
      inOrder.push({ type: "invoked", at, attempt: { ...attempt, endpoint: "create", id, replica } });
      if (outcome !== null) inOrder.push({ type: "completed", at: at + lasts, attemptId: id, outcome });
    }
    return inOrder;
  });

const IDS: readonly Attempt["id"][] = ["s#1", "s#2", "s#3", "s#40", "s#40", "s#05", "other"];

/** Fragments to insert into a history line, so that it differs only slightly from the original. */
const PIECES = [
  ...['"', "\\", ",", ":", "{", "}", " ", "0", "1", "-", ".", "a", "#", "\n", "\r", "\t", "\0", "\u00ff", "}}", '","'],
  ...[
    ',"replica":7',
    '"replica":7,',
    ',"id":"s#2"',
    ',"at":3',
    '"status":500,',
    '"headers":{},',
    ',"body":{}',
    '"location":"c",',
  ],
  ...[',"request":{}', '"payload":{"kind":"other"},', ',"scenario":"s"', '"scenario":"t",', "\\u0061", "s#1", "e1"],
];

interface Edit {
  readonly place: number;
  /** Whether to move the edit to where the next JSON property may begin. */
  readonly isMember: boolean;
  readonly removed: number;
  readonly piece: string;
}

const edits: fc.Arbitrary<readonly Edit[]> = fc.array(
  fc.record({
    place: fc.nat(100_000),
    isMember: fc.boolean(),
    removed: fc.constantFrom(0, 0, 0, 1, 1, 5, 300),
    piece: fc.constantFrom("", "", ...PIECES),
  }),
  { maxLength: 4 },
);

/** A leading space disables the fast path for a line, so that `JSON.parse` reads it. */
test("comparing bytes gives the same history as JSON.parse, even for lines that were edited", async () => {
  await fc.assert(
    fc.asyncProperty(events, edits, async (list, changes) => {
      const content = changes.reduce(edited, linesFor(list));
      const parsed = content.split("\n").map((line) => (line === "" ? line : ` ${line}`));
      expect(await resultsOf(content).catch(String)).toEqual(await resultsOf(parsed.join("\n")).catch(String));
    }),
    { numRuns: 400, seed: 20261201 },
  );
});

test.each([
  ["another last byte", (content: string) => content.replace(/}\n$/, "]\n")],
  [
    "a replica in the payload instead of the attempt",
    (content: string) => content.replace(/,"replica":1(,"payload":{"kind":"[^"]*")(?=[,}])/g, '$1,"replica":7,"x":1'),
  ],
])("a line with %s is read as JSON.parse reads it", async (_, change) => {
  const [attempt] = fc.sample(attempts, { numRuns: 1, seed: 3 });
  if (attempt === undefined) throw new Error("there is one sample");
  const outcome = { kind: "indeterminate", reason: "timeout" } as const;
  const list = ["s#1", "s#2"].flatMap((id, index): readonly Event[] => [
    { type: "invoked", at: index, attempt: { ...attempt, id, replica: 1 } },
    { type: "completed", at: 10 + index, attemptId: id, outcome },
  ]);
  const content = change(linesFor(list));
  expect(content).not.toBe(linesFor(list));
  expect(await resultsOf(content)).toEqual(await resultsOf(content.replaceAll("\n{", "\n {")));
});

test("no line of an attempt or a response has to be parsed whole, if a journal wrote it", async () => {
  const [attempt] = fc.sample(attempts, { numRuns: 1, seed: 3 });
  if (attempt === undefined) throw new Error("there is one sample");
  const outcome = {
    kind: "responded",
    status: 201,
    headers: { date: "today" },
    body: { text: "{}", bytes: 2 },
  } as const;
  const path = join(directory, "known");
  const list = ["s#1", "s#2", "s#3"].flatMap((id, index): readonly Event[] => [
    { type: "invoked", at: index, attempt: { ...attempt, id, replica: index } },
    { type: "completed", at: index, attemptId: id, outcome: { ...outcome, headers: { date: `day ${index}` } } },
  ]);
  writeFileSync(path, linesFor(list));
  const builder = new HistoryBuilder();
  const added = Array.from(linesOf(path), (line) => {
    if (builder.addLine(line)) return true;
    builder.add(JSON.parse(line.bytes.toString("utf8", line.from, line.until)));
    return false;
  });
  // The first two lines are not attempts. They start the run and the scenario.
  expect(added).toEqual([false, false, true, true, true, true, true, true]);
  expect(builder.build().scenarios[0]?.attempts).toHaveLength(3);
});

function linesFor(list: readonly Event[]): string {
  const [run] = new HistorySketch().events();
  const started = { type: "scenario", at: 0, id: "s", state: "started", title: "", requirement: "", exercises: [] };
  return [run, started, ...list].map((event) => `${JSON.stringify(event)}\n`).join("");
}

/** The first two lines stay as they are, because nothing is judged without them. */
function edited(content: string, { place, isMember, removed, piece }: Edit): string {
  const first = content.indexOf("\n", content.indexOf("\n") + 1) + 1;
  const any = first + (place % (content.length - first + 1));
  const at = isMember ? content.length - content.slice(any).replace(/^.*?[,{]/, "").length : any;
  return content.slice(0, at) + piece + content.slice(at + removed);
}

async function resultsOf(content: string): Promise<unknown> {
  const path = join(directory, "history.ndjson");
  // Write as latin1, so that an inserted fragment can be invalid UTF-8.
  writeFileSync(path, content, "latin1");
  const history = await readHistory(path);
  const { result, reasons, invariants: verdicts, scenarios } = judge(history, invariants);
  const damage = withoutPositions(history.damage);
  return {
    ...facts(history),
    damage,
    result,
    reasons: withoutPositions(reasons),
    verdicts: verdicts.map((one) => [one.invariant.id, one.result, one.checked, one.reasons, one.violations]),
    reconciled: scenarios.map(({ reconciliation }) => reconciliation),
  };
}

function facts({ scenarios, attempts: count, ending, hasGaps, notes, durationMs }: RunHistory): object {
  return { count, ending, hasGaps, notes, durationMs, attempts: scenarios.map((one) => one.attempts.map(plain)) };
}

/** Removes the details of `JSON.parse` errors, because they include a position and a quote of the line. */
function withoutPositions(texts: readonly string[]): readonly string[] {
  return texts.map((text) => text.replace(/(line \d+: ).*/s, "$1"));
}
