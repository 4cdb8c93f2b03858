import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { sequenceTrial } from "../trials/plans/route-plans.ts";
import { Turn } from "./turn.ts";

test("a phase that was cut short goes on where it stopped, and the next phase plays everything", async () => {
  const turn = new Turn<string>();
  const played: string[] = [];
  const phase = async (): Promise<void> => {
    for (const name of ["a", "b", "c"]) {
      const play = () => sleep(name === "a" ? 400 : 0).then(() => String(played.push(name)));
      await turn.play(sequenceTrial("repeat", [name]), play);
    }
  };
  expect([await turn.take(300, phase), played.join("")]).toEqual([false, "a"]);
  expect([await turn.take(Infinity, phase), played.join("")]).toEqual([true, "abc"]);
  expect([await turn.take(Infinity, phase), played.join("")]).toEqual([true, "abcabc"]);
});
