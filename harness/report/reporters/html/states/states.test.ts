import fc from "fast-check";
import { expect, test } from "vitest";
import {
  objectOf,
  orderStates,
  reportOfObjects,
  stepOf,
  tangledStates,
} from "../../../../dev/testing/object-sketch.ts";
import { type ObjectStates, STEP_MARKS } from "../../../../model/run/object-states.ts";
import { htmlReport } from "../report-page.tsx";
import { diagramOf } from "./diagram.ts";
import { layoutOf } from "./layout.ts";
import { movesOf } from "./moves.ts";
import { textBox } from "./text-box.ts";

const pageOf = (...objects: ObjectStates[]) => htmlReport(reportOfObjects(...objects), []);
const labelsIn = (page: string, tone: string) =>
  [...page.matchAll(new RegExp(`<g class="label ${tone}".*?</g>`, "g"))].map(([label]) =>
    label.replace(/(<.*?>)+/g, " ").trim(),
  );

test.each([undefined, 8, 0])("a second refund that leads to state %s stands out, with the way to it", (to) => {
  const page = pageOf(orderStates({ mark: "failed", was: "refused", to }));
  expect(page).toContain("After charge, ship, refund: “refund” again moves an amount or calls a provider");
  expect(labelsIn(page, "failed")).toEqual([
    "refund again refunds.amount +60 calls POST /refunds at bank: 60 ✗ failure refused in the snapshot",
  ]);
  expect(labelsIn(page, "way").map((label) => label.split(" ")[0])).toEqual(["charge", "ship", "refund"]);
});

test("refused and ignored steps are in the table, and have no arrow", () => {
  const page = pageOf(orderStates());
  expect(labelsIn(page, "\\w+")).toHaveLength(8);
  expect(page).toContain("<td>cancel</td><td>charge, pay from wallet, ship, refund</td>");
});

test("a box shows what tells its state from the others", () => {
  const shared = ["a: 0", "b: 0", "c: 0", "d: 0"];
  const states = [
    { after: [], values: [], steps: ["pay", "note", "ship"].map((name, at) => stepOf(name, { to: at + 1 })) },
    { after: ["pay"], values: shared, steps: [] },
    { after: ["note"], values: shared, steps: [] },
    { after: ["ship"], values: [...shared, "sent: set"], steps: [] },
  ];
  const boxes = pageOf(objectOf("orders", states)).match(/<g class="box state".*?<\/g>/g);
  expect(boxes).toEqual(
    ["at first", "after pay", "after note", "#4 sent: set"].map((one) => expect.stringContaining(one)),
  );
});

test("a trivial object is folded, unless a step is marked", () => {
  const notes = objectOf("notes", [{ after: [], values: [], steps: [stepOf("edit", { to: 0 })] }]);
  expect(pageOf(notes, tangledStates("loans", 1))).toMatch(
    /<h3>loans.*1 object with one or two states: notes<.*↻ edit/s,
  );
});

test("a large object first gets a picture that fits the page and has the way to its failure", () => {
  const [first = "", whole = ""] = pageOf(tangledStates("loans", 30)).split("of 30 states. Show all");
  expect(Number(/id="states".*?<svg width="(\d+)/s.exec(first)?.[1])).toBeLessThanOrEqual(1200);
  expect(labelsIn(first, "(way|failed)")).toHaveLength(4);
  expect(whole.match(/class="box (state|way)"/g)).toHaveLength(30);
});

test("a long text keeps its amount, and wide characters get their room", () => {
  const boxOf = (text: string) => textBox([{ kind: "detail", text }]);
  expect(boxOf(`${"x".repeat(200)} +60`).lines.map(({ text }) => text)[2]).toMatch(/^….*\+60$/);
  expect(boxOf("已取消").width).toBe(boxOf("abcdef").width);
});

test("in any graph, all boxes and labels are inside the picture, and none overlap", () => {
  const step = fc.record({ to: fc.nat(9), mark: fc.constantFrom(...STEP_MARKS) }, { requiredKeys: [] });
  const graphs = fc.array(fc.array(step, { maxLength: 5 }), { minLength: 1 });
  const property = fc.property(graphs, fc.constantFrom("x", "y"), (graph, axis) => {
    const states = graph.map((steps, at) => ({
      after: [`${at}`],
      values: [],
      steps: steps.map((one, index) => stepOf(`step ${index}`, one)),
    }));
    const [object] = reportOfObjects(objectOf("any", states)).objects ?? [];
    if (object === undefined) throw new Error("the report lacks the object");
    const { boxes, arrows, width, height } = layoutOf(diagramOf(object.states, movesOf(object), 8), axis);
    const all = [...boxes, ...arrows];
    for (const one of all) {
      const touched = all.filter(
        (other) =>
          2 * Math.abs(one.x - other.x) < one.width + other.width &&
          2 * Math.abs(one.y - other.y) < one.height + other.height,
      );
      expect(touched).toHaveLength(1);
    }
    const points = [...all, ...arrows.flatMap((one) => one.points)];
    expect(points.filter(({ x, y }) => !(x >= 0 && x <= width && y >= 0 && y <= height))).toEqual([]);
  });
  fc.assert(property, { seed: 1, numRuns: 40 });
});
