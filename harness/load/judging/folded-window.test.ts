import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { answer, effect, HistorySketch, lost } from "../../dev/testing/history-builder.ts";
import { sessionsFor } from "../../dev/testing/sessions.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { Journal } from "../../history/journal.ts";
import { readHistory } from "../../history/read-history.ts";
import { strict } from "../../model/contracts/strict.ts";
import { type Effect, HISTORY_FORMAT, type RunFacts } from "../../model/run/event.ts";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { targetSchema } from "../../model/target/target.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judgeQuietly } from "../../operations/judge/judge.ts";
import { AttemptBuilder } from "../../operations/run/sending/attempt-builder.ts";
import { SentNames } from "../../operations/run/sending/sent-names.ts";
import { hitTexts } from "../report/load-texts.ts";
import { completedLine, invokedLine } from "../traffic/attempt-lines.ts";
import { namesOf, windowPrefix } from "../traffic/markers.ts";
import { PlainLines } from "../traffic/plain-lines.ts";
import { RequestTemplate } from "../traffic/request-template.ts";
import { combinedViolations } from "./findings.ts";
import { foldedWindow } from "./folded-window.ts";
import { verdictOf, verdictOfWindow } from "./window-verdict.ts";

const RUN_ID = "ip00000000";
const KEY = "00000000-6e16-4ccb-8fd4-a35bb48381a0";
/** This is more operations than any check takes as samples. */
const OPERATIONS = 220;
const VICTIM = 211;
const REPLAYED = { "idempotency-replayed": "true" };

/** What a service did for one operation. A null outcome means that the request is still in flight. */
interface Served {
  readonly outcomes: readonly (Outcome | null)[];
  readonly effects: readonly Effect[];
}

const markerOf = (number: number): string => namesOf(windowPrefix(RUN_ID, 1), KEY, number).reference;
const bodyOf = (number: number) => ({ id: `order-${number}`, amount: 5, reference: markerOf(number) });
const rowOf = (number: number, id = number): Effect => effect(markerOf(number), { id: `order-${id}`, amount: "5" });
const once = (number: number, body: unknown = bodyOf(number), headers = {}): Served => ({
  outcomes: [answer(201, body, headers)],
  effects: [rowOf(number)],
});
const retried = (number: number, second: Outcome): Served => ({
  ...once(number),
  outcomes: [answer(201, bodyOf(number)), second],
});

function correct(number: number): Served {
  return number % 25 === 0 ? retried(number, answer(201, bodyOf(number), REPLAYED)) : once(number);
}

const DEFECTS = {
  "has two effects": (number) => ({ ...once(number), effects: [rowOf(number), rowOf(number, -number)] }),
  "has no effect": (number) => ({ ...once(number), effects: [] }),
  "shows another amount than was stored": (number) => once(number, { ...bodyOf(number), amount: 6 }),
  "gets the id of another operation": (number) => once(number, { ...bodyOf(number), id: `order-${number - 2}` }),
  "gets the response of another operation": (number) => once(number, bodyOf(number - 2)),
  "is marked as a replay": (number) => once(number, bodyOf(number), REPLAYED),
  "is refused as a mismatch": () => ({
    outcomes: [answer(422, { error: "this idempotency key was used for another request" })],
    effects: [],
  }),
  "is refused, and takes effect": (number) => ({ ...once(number), outcomes: [answer(400)] }),
  "gets a new id at its retry": (number) => retried(number, answer(201, { ...bodyOf(number), id: "order-0" })),
  "gets no response": (number) => ({ ...once(number), outcomes: [lost] }),
  "is still in flight": (number) => ({ ...once(number), outcomes: [null] }),
} satisfies Record<string, (number: number) => Served>;

describe("a folded window", () => {
  test.each([true, false])("counts its plain operations, and judges the others (effects: %s)", async (hasEffects) => {
    const { verdict, path } = await judgedBothWays(correct, hasEffects);
    expect(verdict).toMatchObject({ operations: OPERATIONS, violations: [], gaps: [] });
    expect(foldedWindow(path)?.folded).toBe(OPERATIONS - 8 - 2);
  });

  test.each<[keyof typeof DEFECTS, boolean, string]>([
    ["has two effects", true, "at-most-one-effect"],
    ["has no effect", true, "acknowledged-effect-exists"],
    ["shows another amount than was stored", true, "effect-matches-answer"],
    ["gets the id of another operation", true, "effect-matches-answer"],
    ["gets the response of another operation", false, "distinct-keys-stay-distinct"],
    ["is marked as a replay", false, "distinct-keys-stay-distinct"],
    ["is refused as a mismatch", false, "distinct-keys-stay-distinct"],
    ["is refused, and takes effect", true, "no-effect-without-acceptance"],
    ["gets a new id at its retry", false, "at-most-one-effect"],
  ])("fails if one operation %s", async (defect, hasEffects, invariant) => {
    const { verdict } = await judgedBothWays((one) => (one === VICTIM ? DEFECTS[defect] : correct)(one), hasEffects);
    expect(verdict.violations.map((one) => one.invariant)).toContain(invariant);
  });

  test("that fails names each operation that was hit in any window, and one key", async () => {
    const { verdict } = await judgedBothWays(
      (one) => (one === VICTIM ? DEFECTS["has two effects"] : correct)(one),
      true,
    );
    const here = verdict.violations.slice(0, 1);
    const all = combinedViolations([...here, ...here.map((one) => ({ ...one, operations: ["refund"] }))]);
    expect(all.flatMap(hitTexts)).toEqual([
      expect.stringMatching(/^in the operations [\w-]+ and refund, for example with the key [\da-f-]{36}$/),
    ]);
  });

  test("learns from the same first keys which field names a result, so a late second id still fails", async () => {
    const contract = { ...strict, replay: { ...strict.replay, body: "current-state" as const } };
    const serve = (one: number): Served => (one === VICTIM ? DEFECTS["gets a new id at its retry"] : correct)(one);
    const { verdict } = await judgedBothWays(serve, false, contract);
    expect(verdict.violations.map(({ kind }) => kind)).toEqual(["several-results"]);
  });

  test.each([
    [false, null],
    [true, VICTIM],
  ])("says %s to whether responses differ, if the odd one is %s", async (tellsReplays, odd) => {
    const { verdict } = await judgedBothWays((number) => once(number, { state: number === odd }), false);
    expect(verdict.tellsReplays).toBe(tellsReplays);
  });

  test("gets the verdict of the whole history with any defects", async () => {
    const defects = fc.array(
      fc.tuple(fc.integer({ min: 3, max: OPERATIONS }), fc.constantFrom(...Object.values(DEFECTS))),
      {
        maxLength: 3,
      },
    );
    await fc.assert(
      fc.asyncProperty(defects, fc.boolean(), async (planted, hasEffects) => {
        await judgedBothWays((number) => (new Map(planted).get(number) ?? correct)(number), hasEffects);
      }),
      { seed: 1, numRuns: 12 },
    );
  });
});

/** Expects that the compact history and the summarising judge give the same verdict as the full history and judge. */
async function judgedBothWays(serve: (number: number) => Served, hasEffects: boolean, contract = strict) {
  const folder = await temporaryFiles();
  const [path, fullPath] = [join(folder, "short.ndjson"), join(folder, "full.ndjson")];
  const [start] = new HistorySketch().events();
  if (start?.type !== "run") throw new Error("a history begins with its run");
  const run = { ...start.run, runId: RUN_ID, contract, books: { effects: hasEffects, records: false } };
  await Promise.all([writeWindow(path, run, serve, true), writeWindow(fullPath, run, serve, false)]);
  const verdict = await verdictOfWindow(path, "window");
  expect(verdict).toEqual(verdictOf(judgeQuietly(await readHistory(fullPath), invariants), "window"));
  return { verdict, path };
}

async function writeWindow(path: string, run: RunFacts, serve: (number: number) => Served, isShort: boolean) {
  await using journal = new Journal(path);
  const [plain, template] = [new PlainLines(journal), templateFor(run)];
  const scenario = { type: "scenario", id: LOAD_SCENARIO } as const;
  journal.record({ type: "run", format: HISTORY_FORMAT, at: 0, run });
  journal.record({ ...scenario, at: 0, state: "started", title: "Load", requirement: "", exercises: [] });
  const effects: Effect[] = [];
  let at = 0;
  for (let number = 1; number <= OPERATIONS; number += 1) {
    const [served, names] = [serve(number), namesOf(windowPrefix(RUN_ID, 1), KEY, number)];
    effects.push(...served.effects);
    for (const [index, outcome] of served.outcomes.entries()) {
      at += 10;
      const attempt = template.fill(`${LOAD_SCENARIO}#${at}`, names);
      if (isShort && index === 0) {
        const held = plain.hold(attempt, names, at);
        if (outcome) plain.end(held, at + 5, outcome, outcome.kind === "responded" && outcome.status === 201);
        continue;
      }
      journal.recordText(invokedLine(at, attempt.text));
      if (outcome) journal.recordText(completedLine(at + 5, attempt.id, outcome));
    }
  }
  plain.writeOpen();
  at += 10;
  const books = { effects: run.books.effects ? effects : null, records: null, quiet: true, failure: null };
  journal.record({ ...scenario, at, state: "finished" });
  journal.record({ type: "observed", at, scenario: null, books });
  journal.record({ type: "ended", at, ending: "done", message: null });
}

function templateFor({ contract }: RunFacts): RequestTemplate {
  const request = { method: "POST", path: "/orders", body: { reference: "${operation}", invoice: "${number}" } };
  const file = targetSchema.parse({
    name: "orders",
    urls: ["http://localhost"],
    callers: { alice: { headers: {} } },
    operations: { create: { request, success: [201], outcome: [] } },
  });
  const target = { file, contract, directory: "" };
  const running = { urls: [new URL("http://localhost")] };
  const stage = { runId: RUN_ID, target, sessions: sessionsFor(target), secrets: [], keys: new SentNames(), running };
  const builder = new AttemptBuilder(stage, LOAD_SCENARIO);
  const built = builder.build({ operation: "template", endpoint: "create", caller: "alice", replica: 0 });
  return new RequestTemplate(built, builder.namesOf("template"));
}
