import { expect, test } from "vitest";
import { group, KEYED, played, row } from "../../../dev/testing/trial-sketch.ts";
import { reviewTrial } from "../route-judge.ts";

test.each([
  [{ rate: "108" }, 60, "question"],
  [{ rate: "108" }, 86_400, "failure"],
  [{ rate: "108", order_id: "7" }, 60, "failure"],
  [{ seat: "A12" }, 60, "failure"],
  [{ amount: "108" }, 60, "failure"],
])("a second row %j that expires in %d s is a %s", (cells, ahead, level) => {
  const filled = () => ({
    ...row("t", { ...cells, until: "<today>" }),
    times: { until: { at: ahead, ahead, slack: 1 } },
  });
  const once = [row("orders", { total: "30" }), filled()];
  const route = group({ A201: once, "A201 A201": once }, KEYED);
  expect(reviewTrial(route, played("A201 A201", [...once, filled()])).level).toBe(level);
});
