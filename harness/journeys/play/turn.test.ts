import { expect, test } from "vitest";
import { sequenceTrial } from "../plans/route-plans.ts";
import { Turn } from "./turn.ts";

function phases() {
  const [turn, played] = [new Turn<number>(), [] as string[]];
  const take = (title: string, names: string, most = Infinity): Promise<boolean> => {
    const { length } = played;
    return turn.take({ title, isOver: () => played.length - length >= most }, async () => {
      for (const name of names) await turn.play(sequenceTrial("repeat", [name]), async () => played.push(name));
    });
  };
  return { take, played: () => played.join("") };
}

test("a phase that was cut short goes on where it stopped, and a finished one plays everything again", async () => {
  const { take, played } = phases();
  expect([await take("errors", "abc", 1), played()]).toEqual([false, "a"]);
  expect([await take("errors", "abc"), played()]).toEqual([true, "abc"]);
  expect([await take("errors", "abc"), played()]).toEqual([true, "abcabc"]);
});

test("another phase may come between two turns, and equal plans each get their trial", async () => {
  const { take, played } = phases();
  await take("errors", "abc", 1);
  await take("bursts", "xxx", 1);
  await take("errors", "abc");
  await take("bursts", "xxx");
  expect(played()).toBe("axbcxx");
});

test("a phase ends although each turn is over before its first trial", async () => {
  const { take, played } = phases();
  const turns = [await take("bursts", "xxx", 0), await take("bursts", "xxx", 0), await take("bursts", "xxx", 0)];
  expect([turns, played()]).toEqual([[false, false, true], "xxx"]);
});
