import { expect, test } from "vitest";
import { VirtualTime } from "../../dev/simulators/schedule/virtual-time.ts";
import { ScriptLimits, tryInRounds } from "./script-limits.ts";

/**
 * Tries drafts that take 20 s each, and lists each one with its result. A draft works if its name ends with `!`, and
 * needs a restart of 50 s if it ends with `*`.
 */
async function tried(drafts: readonly string[], { isQuick = false, untilMs = Infinity, fromMs = -Infinity } = {}) {
  const [time, results] = [new VirtualTime(), [] as string[]];
  const tryAll = (): Promise<void> => {
    const limits = new ScriptLimits({ from: fromMs, until: untilMs }, isQuick);
    const attempt = async (draft: string) => {
      if (draft.endsWith("*")) limits.checkRestart(50_000);
      await time.sleep(20_000);
      return draft.endsWith("!") ? undefined : "failed";
    };
    const lists = drafts.map((one) => one.split(" "));
    return tryInRounds(lists, async (draft) => {
      const flaw = await limits.flawOf(() => attempt(draft), new AbortController().signal);
      results.push(`${draft} ${/failed$|no time|--quick/.exec(flaw?.text ?? "")?.[0] ?? flaw?.text ?? "works"}`);
      return flaw;
    });
  };
  await time.run(tryAll, Infinity);
  return results.join(", ");
}

test("each failure gets its best draft before any gets its second, and none after one that works", async () => {
  expect(await tried(["a1 a2! a3", "b1! b2", "c1"])).toBe("a1 failed, b1! works, c1 failed, a2! works");
});

test("--quick gives up after 30 s of failed tries, but tries that work do not count", async () => {
  expect(await tried(["a!", "b!", "c1 c2 c3", "d"], { isQuick: true })).toBe(
    "a! works, b! works, c1 failed, d failed, c2 --quick",
  );
});

test("no try begins after two minutes, or after the budget has ended", async () => {
  expect(await tried(["a1 a2 a3 a4 a5", "b1 b2 b3"])).toMatch(/b3 failed, a4 no time$/);
  expect(await tried(["a1 a2 a3"], { untilMs: 10_000 })).toBe("a1 failed, a2 no time");
});

test("scripts get a tenth of a budget, even if the trials have left more", async () => {
  expect(await tried(["a!", "b!", "c!"], { fromMs: -100_000, untilMs: 200_000 })).toBe(
    "a! works, b! works, c! no time",
  );
});

test("no restart begins that would outlast the budget", async () => {
  expect(await tried(["a1* a2* a3"], { untilMs: 60_000 })).toBe("a1* failed, a2* no time");
});
