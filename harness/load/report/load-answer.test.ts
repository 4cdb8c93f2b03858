import { describe, expect, test } from "vitest";
import { loadSketch, loadSketches } from "../../dev/testing/load-sketch.ts";
import { loadPage } from "./html/load-page.tsx";
import { limitOf } from "./load-limit.ts";
import { stepTable } from "./load-lines.ts";
import { loadMarkdown } from "./load-markdown.ts";
import type { LoadReport } from "./load-report.ts";
import { loadTerminal } from "./load-terminal.ts";

const { search } = loadSketches;

test("the table leaves out a failed trial below the rate that held", () => {
  const steps = search.steps.map((step, at) => (at === 0 ? { ...step, isHeld: false, keepsUp: false } : step));
  const trials = stepTable({ ...search, steps }).filter(([name]) => name === "search");
  expect(trials.map(([, rate]) => rate)).toEqual(["900"]);
});

test("a service did not break at a rate that it failed while cold, and held later", () => {
  const report = loadSketch(
    [
      ["search", 700],
      ["search", 800],
      ["search", 900],
      ["confirm", 600],
    ],
    { held: 3 },
  );
  const steps = report.steps.map((step, at) => (at === 0 ? { ...step, isHeld: false } : step));
  expect(limitOf({ ...report, steps }).broken?.offeredRate).toBe(900);
});

describe.each([
  ["terminal", (report: LoadReport) => loadTerminal(report, false, String)],
  ["Markdown", loadMarkdown],
  ["page", loadPage],
])("the %s", (_, textOf) => {
  test("says where the service broke, and has no warning without a cause", () => {
    const text = textOf({ ...search, otherWork: 0.1 });
    expect(text).toContain("It broke at 900 operations/s");
    expect(text).not.toMatch(/was busy|not reliable/);
  });

  test("warns about a late generator in the overload, and about a busy machine", () => {
    const steps = search.steps.map((step) => (step.kind === "overload" ? { ...step, lateMicros: 2_560_000 } : step));
    expect(textOf({ ...search, steps, otherWork: 0.6 })).toMatch(/not reliable.*2\.6 s late.*was busy.*60 %/s);
  });
});
