import { expect, test } from "vitest";
import { FAULT, group, KEYED, played, REFUSES, row } from "../../dev/testing/trial-sketch.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { assess, levelOf } from "./assessment.ts";

const evidence = { holdsKey: ["tickets"], keyRecords: [], polled: [], transient: [], caches: [], numbers: {} };
const audit = (subject: string) => row("audit_trail", { subject });
const work = (cells = {}) => [
  row("orders", { total: "30" }),
  row("tickets", { version: "3", size: "3", ...cells }),
  audit("orders"),
];

function levelAfterFault(changes: readonly StateChange[], unread = ["audit_trail"]) {
  const route = group({ A201: work(), "A201 A409": work() }, { ...REFUSES, ...KEYED, evidence, unread });
  const assessment = assess(route, played("A500 A201", changes, FAULT));
  return assessment && levelOf(assessment);
}

test("a retry may raise the version of its key's row, but no other number", () => {
  expect([{ version: "5" }, { size: "6" }].map((cells) => levelAfterFault(work(cells)))).toEqual(["note", "failure"]);
});

test("an extra audit row needs no answer only if it is about the table of keys, and the service never reads it", () => {
  expect(levelAfterFault([...work(), audit("tickets")])).toBe("note");
  expect(levelAfterFault([...work(), audit("orders")])).toBe("question");
  expect(levelAfterFault([...work(), audit("tickets")], [])).toBe("question");
});
