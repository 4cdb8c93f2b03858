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
  expect([await turn.take({ title: "errors", ms: 300 }, phase), played.join("")]).toEqual([false, "a"]);
  expect([await turn.take({ title: "errors" }, phase), played.join("")]).toEqual([true, "abc"]);
  expect([await turn.take({ title: "errors" }, phase), played.join("")]).toEqual([true, "abcabc"]);
});

test("the first trials of a phase are not played again, also after another phase", async () => {
  const [turn, played] = [new Turn<number>(), [] as string[]];
  const phase = (names: string) => async () => {
    for (const name of names) await turn.play(sequenceTrial("repeat", [name]), async () => played.push(name));
  };
  expect(await turn.take({ title: "errors", isPart: true }, phase("b"))).toBe(false);
  expect(await turn.take({ title: "bursts", trials: 1 }, phase("xxx"))).toBe(false);
  await turn.take({ title: "errors" }, phase("abc"));
  await turn.take({ title: "bursts" }, phase("xxx"));
  expect(played.join("")).toBe("bxacxx");
});
