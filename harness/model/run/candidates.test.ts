import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { CANDIDATE_STATES, openCandidate } from "./candidates.ts";
import { markOf, withCandidates } from "./scorecard.ts";

const candidates = fc.array(
  fc.record({ id: fc.constantFrom(..."abc"), state: fc.constantFrom(...CANDIDATE_STATES), reason: fc.constant("why") }),
  { maxLength: 4 },
);

test("a tick needs a passed candidate and no open or failed one, and each other mark has a reason", () => {
  fc.assert(
    fc.property(candidates, (all) => {
      const { state, reason } = withCandidates({ situation: "races", trials: [] }, all);
      const has = (wanted: string) => all.some((one) => one.state === wanted);
      expect([state === "pass", state === "fail"]).toEqual([
        has("passed") && !has("open") && !has("failed"),
        has("failed"),
      ]);
      expect(state === "impossible").toBe(all.length > 0 && all.every((one) => one.state === "impossible"));
      expect(reason === undefined).toBe(state === "pass");
    }),
    { numRuns: 500 },
  );
});

test("a cell without candidates, or with one that blocks the pass, is undecided", () => {
  const open = [openCandidate("a", "cut"), openCandidate("b", "missed", true), openCandidate("b", "cut")];
  expect(withCandidates({ situation: "races", trials: [] }, open)).toMatchObject({
    state: "undecided",
    reason: "missed",
  });
  expect(markOf([]).state).toBe("undecided");
});

test("each rule has its own id, which the title of a test names", () => {
  const root = join(import.meta.dirname, "../..");
  const files = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((one) =>
    /^(journeys|dev.simulators).*\.js$/.test(one),
  );
  const textOf = (isTest: boolean) =>
    files.flatMap((one) => (one.includes(".test.") === isTest ? readFileSync(join(root, one), "utf8") : [])).join("\n");
  const ids = [...textOf(false).matchAll(/\b(?:implied|impossible)\(\s*"([^"]+)"/g)].map(([, id = ""]) => id);
  const titles = String(textOf(true).match(/(\btest|\bdescribe|\))\(\s*["`].*/g));
  expect(ids.length).toBeGreaterThan(10);
  expect(ids.filter((id, at) => !titles.includes(id) || ids.indexOf(id) < at)).toEqual([]);
});
