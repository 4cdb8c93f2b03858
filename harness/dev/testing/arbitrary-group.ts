/**
 * Generates random runs of related messages for property tests. Tables are named `t<n>`, and have one column `c<n>`.
 * Outgoing calls go to the route `r0`.
 */
import fc from "fast-check";
import type { Event } from "../../model/run/event.ts";
import type { RelatedMeasure, RelatedTrait, TrialKind } from "../../model/run/related.ts";
import { mostly } from "./arbitrary-run.ts";
import { eventsOfGroup, groupOf, type TrialSketch } from "./group-sketch.ts";

const MEMBERS = ["a", "b", "c"];
const CLEAN = { same: ["", "a", "b", "c", "a b c"], inOrder: ["", "a", "a b", "c", "a c", "b c", "a b c"] };
const OTHERS: readonly (readonly [TrialKind, string])[] = [
  ["order", "c b a"],
  ["order", "b a c"],
  ["repeat", "a b c a"],
  ["at-once", "a b b c"],
  ["fault", "a b c"],
];
const PLANS = [...CLEAN.inOrder, ...CLEAN.inOrder].length + OTHERS.length;

/** `when` selects the messages that write. `slip` gives one trial an extra or a missing write. */
const writer = fc.record({
  shape: fc.constantFrom("rows", "rows-with-text", "sum", "shared-sum", "state", "call"),
  when: mostly<"first" | "each" | "later" | "always">("first", "each", "later", "always"),
  step: fc.constantFrom(1, 2, 900, -30),
  traits: mostly<readonly RelatedTrait[]>([], ["message-id", "substance"], ["consumed"]),
  slip: fc.option(
    fc.record({ trial: fc.oneof(fc.nat(OTHERS.length - 1), fc.nat(PLANS - 1)), by: fc.constantFrom(-1, 1) }),
    { freq: 2 },
  ),
});

type Writer = typeof writer extends fc.Arbitrary<infer Value> ? Value : never;

export const anyGroup: fc.Arbitrary<readonly Event[]> = fc
  .record({
    kind: fc.constantFrom("same", "inOrder", "flow"),
    writers: fc.array(writer, { minLength: 1, maxLength: 2 }),
    fault: fc.record({
      id: fc.constantFrom("write-refused", "call-failed", "kill"),
      member: fc.constantFrom(...MEMBERS),
      place: fc.constantFrom("t0", "t1"),
    }),
    hasBackgroundWork: fc.boolean(),
    count: mostly<readonly string[]>([], ["t0"], ["t0.c0"]),
  })
  .map(({ kind: drawn, writers, count, fault, hasBackgroundWork }) => {
    const kind = drawn === "same" ? "same" : "inOrder";
    const clean = CLEAN[kind].filter((sent) => drawn !== "flow" || "a b c".startsWith(sent));
    const plans = [...OTHERS, ...[...clean, ...clean].map((sent) => ["clean", sent] as const)];
    const trials = plans.map(([of, sent], trial): TrialSketch => {
      const values = writers.map((one, index) => valuesOf(one, index, sent.split(" ").filter(Boolean), trial));
      // Table `t2` always gets the correct write, so that the run has an effect and can pass.
      return [of, sent, Object.assign(sent === "" ? {} : { t2: 1 }, ...values), of === "fault" ? { fault } : {}];
    });
    const measures = Object.assign({ t2: rowsIn("t2") }, ...writers.map(measuresOf));
    const sameFacts = drawn === "flow" && { sameFacts: [["b", "c"] as const] };
    const rules = { count, ignore: [], queried: [], records: [] };
    return eventsOfGroup(groupOf({ kind, members: MEMBERS, measures, rules, hasBackgroundWork, ...sameFacts }, trials));
  });

function rowsIn(place: string, traits: readonly RelatedTrait[] = []): RelatedMeasure {
  return { source: "table", kind: "count", place, traits: ["named", ...traits] };
}

function measuresOf({ shape, traits }: Writer, index: number): Readonly<Record<string, RelatedMeasure>> {
  const [place, column, route] = [`t${index}`, `c${index}`, `POST /r0/${index} at mail`];
  if (shape === "call") return { [route]: { ...rowsIn(route), source: "call" } };
  const cell = { ...rowsIn(place), kind: shape === "shared-sum" ? "step" : "value", column } as const;
  return { [place]: rowsIn(place, traits), [`${place}.${column}`]: cell };
}

function valuesOf({ shape, when, step, slip }: Writer, index: number, sent: readonly string[], trial: number): object {
  const distinct = [...new Set(sent)];
  const later = distinct.filter((one) => one !== "a");
  const writers = { first: sent.slice(0, 1), each: distinct, later, always: sent }[when];
  const times = writers.length + (slip?.trial === trial && writers.length > 0 ? slip.by : 0);
  const [rows, cell] = [`t${index}`, `t${index}.c${index}`];
  if (times === 0) return {};
  switch (shape) {
    case "rows":
      return { [rows]: times, [cell]: times * step };
    case "rows-with-text":
      return { [rows]: times, [cell]: [...writers, ...writers].slice(0, times).sort().join(", ") };
    case "sum":
      return { [rows]: 1, [cell]: times * step };
    case "shared-sum":
      return { [cell]: times * step };
    case "state":
      return { [rows]: 1, [cell]: when === "first" ? `state ${times}` : writers.at(-1) };
    case "call":
      return { [`POST /r0/${index} at mail`]: times };
  }
}
