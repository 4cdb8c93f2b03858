import { expect, test } from "vitest";
import { cellOf, type Observed } from "./cell.ts";
import { libraries } from "./library.ts";
import { cellMark } from "./marks.ts";
import type { Form, Situation, Symptom } from "./vocabulary.ts";

const all = await libraries();

function markOf(situation: Situation, observed: Partial<Observed>, id = "express-idempotency"): string {
  const library = all.find((one) => one.id === id);
  if (library === undefined) throw new Error(`no library ${id}`);
  return cellMark(cellOf(library.target, situation, { sightings: [], played: [], plain: [], ...observed }));
}

const played = (isDecided: boolean) => [{ situation: "crash", scenario: "one", attempts: 2, isDecided }] as const;
const ofRun = (situation: Situation, symptom: Symptom) => ({
  situation,
  symptom,
  scenario: "one",
  key: "a",
  steps: [],
});
const ofScript = (situation: Situation, ...symptoms: Symptom[]) => ({
  situation,
  symptoms,
  title: "",
  steps: [],
  onlyConfirms: false,
});

test("the table has at least twelve libraries in four languages", () => {
  expect(all.length).toBeGreaterThanOrEqual(12);
  expect(new Set(all.map(({ language }) => language)).size).toBe(4);
});

test("a cell is clean only if a decided scenario made its situation", () => {
  expect(markOf("crash", { played: played(true) })).toBe("✅");
  expect(markOf("crash", { played: played(false) })).toBe("❔ undecided");
  expect(markOf("error", { played: played(true), plain: [ofScript("error")] })).toBe("not tested");
});

test("a harm says so if only the run or only the plain script saw it", () => {
  const [sightings, plain] = [[ofRun("crash", "twice")], [ofScript("crash", "twice")]];
  expect(markOf("crash", { sightings, plain })).toBe("❌ twice");
  expect(markOf("crash", { sightings, plain: [ofScript("error", "twice")] })).toBe("❌ twice (unconfirmed)");
  expect(markOf("crash", { played: played(true), plain })).toBe("❌ twice (script only)");
});

test("a documented limit covers only its own situation", () => {
  const twiceIn = (situation: Situation) =>
    markOf(situation, { sightings: [ofRun(situation, "twice")], plain: [ofScript(situation, "twice")] }, "idemkit");
  expect([twiceIn("crash"), twiceIn("lost-keys")]).toEqual(["📄 twice", "❌ twice"]);
});

test("the harm of every retry is left out of another cell, unless that cell would look clean", () => {
  const sightings = [ofRun("crash", "refused")];
  const plain = [ofScript("retry", "refused"), ofScript("crash", "refused")];
  expect(markOf("crash", { sightings, plain })).toBe("❌ refused");
  const stuck = { sightings: [...sightings, ofRun("crash", "stuck")], plain: [...plain, ofScript("crash", "stuck")] };
  expect(markOf("crash", stuck)).toBe("❌ stuck");
});

test("a library that refuses every retry gets no pass for refusing another user", () => {
  const ofUser = [{ situation: "user", scenario: "one", attempts: 2, isDecided: true }] as const;
  expect(markOf("user", { played: ofUser, plain: [ofScript("retry", "refused")] })).toBe("❔ undecided");
});

test("a harm of one form of response is confirmed and documented only for that form", () => {
  const seen = (form: Form) => ({ ...ofRun("form", "twice"), form });
  const plain = (["empty", "streamed", "large"] as const).map((form) => ({ ...ofScript("form", "twice"), form }));
  const sightings = (["empty", "streamed", "binary", "large"] as const).map(seen);
  expect(markOf("form", { sightings, plain }, "idemkit")).toBe(
    "📄 twice: empty, large<br>❌ twice: streamed<br>❌ twice (unconfirmed): binary",
  );
});

test("the forms of response are clean only if the run of each form was decided", () => {
  const run = (form: Form, isDecided: boolean) => ({ ...ofRun("form", "twice"), form, attempts: 2, isDecided });
  expect(markOf("form", { played: [run("empty", true), run("large", true)] })).toBe("✅");
  expect(markOf("form", { played: [run("empty", true), run("large", false)] })).toBe("❔ undecided");
});
