import { expect, onTestFinished, test, vi } from "vitest";
import { sequenceTrial } from "../plans/route-plans.ts";
import { Turn } from "./turn.ts";

test("a phase that was cut short goes on where it stopped, and the next phase plays everything", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const turn = new Turn<string>();
  const played: string[] = [];
  const phase = async (): Promise<void> => {
    for (const name of ["a", "b", "c"]) {
      const play = async () => {
        vi.advanceTimersByTime(name === "a" ? 400 : 0);
        return String(played.push(name));
      };
      await turn.play(sequenceTrial("repeat", [name]), play);
    }
  };
  expect([await turn.take(300, phase), played.join("")]).toEqual([false, "a"]);
  expect([await turn.take(Infinity, phase), played.join("")]).toEqual([true, "abc"]);
  expect([await turn.take(Infinity, phase), played.join("")]).toEqual([true, "abcabc"]);
});
