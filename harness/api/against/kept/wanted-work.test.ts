import { expect, test } from "vitest";
import type { SavedTrial } from "../../../model/run/route-choice.ts";
import { recheckChoice } from "../../failures/saved-failures.ts";
import { piecesOf } from "./wanted-work.ts";

async function wanted(...sites: string[]) {
  const trial = { route: "POST /pay", name: "a race with its duplicate", wrong: ["stock: extra"], sites };
  const again = { failures: [[trial as unknown as SavedTrial]], checkedRoutes: [], journeys: [], times: 2 };
  return piecesOf(await recheckChoice(again, []), {});
}

test("a kept result serves a run that saw a part of a trial's harm, and none that saw more", async () => {
  const [part, whole] = [await wanted("more stock.sold"), await wanted("more stock.sold", "more stock.taken")];
  expect(whole).toEqual(expect.arrayContaining([...part]));
  expect(part).not.toEqual(expect.arrayContaining([...whole]));
});
