import { expect, test } from "vitest";
import { raceAfter, seriesOf } from "../../../journeys/trials/experiments/limits/series.ts";
import type { AfterRepeats } from "../../../model/run/trial-plan.ts";
import { type Call, KEY, QUICK, routeIn, type World } from "./route.ts";
import { payment } from "./service.ts";

interface Case extends Partial<World> {
  readonly limit?: Partial<AfterRepeats>;
  readonly call?: Partial<Call>;
  readonly balance?: number;
  readonly isQuick?: boolean;
}

/** Lists the races at a limit. In each of them, A is the last allowed request, and B is the next request. */
async function trialsOf({ limit, call, balance = 20, isQuick = true, ...world }: Case) {
  const calls = [{ path: "/pay", key: KEY, body: { amount: 10 }, ...payment(), ...call }];
  const { route, tried, unplayed } = routeIn({ seed: { wallets: [{ balance }] }, calls, ...world });
  const series = await seriesOf(route, {});
  if (series) await raceAfter(route, series, { repeats: 1, ...limit }, { ...QUICK, isQuick });
  expect(tried.filter(({ story, start }) => !story || !start)).toEqual([]);
  const lines = tried.map(({ kind, steps, expects, isRetryAtLimit }) => {
    const [step] = steps;
    const members = steps.flatMap((one) => ("members" in one ? one.members : [])).join("");
    const how = step?.do === "overtake" ? `${step.isAfter ? "after" : "before"} ${step.at.statement?.name}` : kind;
    const line = [members, how, expects && `as ${expects}`, isRetryAtLimit && "at the limit"].filter(Boolean).join(" ");
    return line.replaceAll("POST /pay with new key 2", "A").replaceAll("POST /pay with new key 3", "B");
  });
  return [...new Set(lines), ...unplayed()];
}

const [BEYOND, RETRY] = ["AB repeat as A", "AA repeat as A at the limit"];
const PAUSES = ["before update wallets", "before commit wallets", "after commit wallets"];
const RACES = [...PAUSES.map((pause) => `AB ${pause}`), "AB at-once"];
const DUPLICATES = PAUSES.map((pause) => `AA ${pause}`);
const ALL = [BEYOND, RETRY, ...RACES, ...DUPLICATES];
const edit = { positions: {}, words: "edited" };
const raised = { field: "amount", times: 1 };

test.for<[string, Case, string[]]>([
  ["a limit gets a request beyond it, a retry, races, and duplicates", {}, ALL],
  ["an edited limit gets the same trials", { limit: { edit } }, ALL],
  ["a limit for a larger amount gets the same trials", { limit: { raised } }, ALL],
  ["a server error after real requests must write nothing", { call: payment({ refusal: 500 }) }, ALL],
  ["a server error on edited rows may write", { limit: { edit }, call: payment({ refusal: 500 }) }, ALL.slice(1)],
  ["a server error for a larger amount is no limit", { limit: { raised }, call: payment({ refusal: 500 }) }, []],
  ["a success without an effect is a limit", { call: payment({ refusal: 200 }) }, ALL.slice(1)],
  ["a success with an effect is no limit", { balance: 90 }, []],
  ["an edited limit is raced although the second request succeeds", { balance: 90, limit: { edit } }, ALL.slice(1)],
  ["a refused request may mark its own object", { limit: { objects: 2 } }, ALL.slice(1)],
  ["a state with room gets only races", { balance: 90, limit: { hasRoom: true } }, RACES],
  ["an event gets no retry at the limit", { call: { recorded: { onceBy: "event" } } }, [BEYOND, ...RACES]],
  ["a failed limit needs no duplicates", { failedFamily: "limit" }, [BEYOND, RETRY, ...RACES]],
  [
    "duplicates stay open if even a plain repeat runs again",
    { failedFamily: "repeat" },
    [BEYOND, RETRY, ...RACES, "open: a duplicate at the limit"],
  ],
  [
    "a limit that is gone after a restore stays open",
    { balance: 10 },
    ["open: a race when 1 such request had left room for one more"],
  ],
  [
    "two jobs race before their requests do",
    { call: { sql: `${payment().sql}, job, select bills, update bills` } },
    ["AB before update bills", ...ALL],
  ],
])("%s", async ([, one, trials]) => {
  expect(await trialsOf(one)).toEqual(trials);
});

test("a whole run also pauses at a limit where the other request sees nothing", async () => {
  const trials = await trialsOf({ isQuick: false, call: { sql: `select users, ${payment().sql}` } });
  expect(trials.filter((one) => one.endsWith("before select wallets"))).toEqual([
    "AB before select wallets",
    "AA before select wallets",
  ]);
});
