import fc from "fast-check";
import { expect, test } from "vitest";
import type { CellGap } from "../../../../model/run/scorecard.ts";
import { CandidateLog } from "../../../play/candidate-log.ts";
import { edgeOf, type Headroom } from "./edge.ts";
import { accountFor } from "./limit-candidates.ts";
import { type Counter, type Limit, type LimitProbe, OWN_ROWS } from "./limit-probe.ts";
import { searchLimits } from "./search.ts";

/** A total of the simulated service, which refuses any request that would take it above `most`. */
interface Total extends Partial<Counter> {
  readonly id: string;
  readonly most?: number;
  /** Whether each request adds 1 to this total, whatever its amount. */
  readonly isCount?: boolean;
}

const REACH = 2e9;

function service(totals: readonly Total[], { amount = 1, amountMax = Infinity, repeats = 12 } = {}) {
  const leftOf = ({ id, most = Infinity, isCount }: Total, limit: Limit): number => {
    const [step, times] = isCount ? [1, 1] : [amount, 1 + (limit.amount?.offset ?? 0)];
    const headroom = most - (limit.stored?.[`cap of ${id}`] ?? 0) - step * (limit.stored?.[id] ?? 0);
    return Math.max(0, Math.floor(headroom / (step * times)) - (limit.repeats ?? 0));
  };
  const left = (limit: Limit): number =>
    amount * (1 + (limit.amount?.offset ?? 0)) > amountMax ? 0 : Math.min(...totals.map((one) => leftOf(one, limit)));
  const probe: LimitProbe = {
    counters: totals.map((one) => ({ reach: REACH, ...(!one.isCount && { refill: -2 }), ...one })),
    quotas: [],
    amounts: [{ id: "amount", reach: 5e6 }],
    hasHeadroom: left({}) > 1,
    mayHideCounter: true,
    headroom: async (setting) => (["none", "one"] as const)[left(setting)] ?? "both",
    ...(repeats > 0 && { repeat: async (setting) => (left(setting) < repeats ? left(setting) : Infinity) }),
  };
  const bindingLimitsAt = (limit: Limit) =>
    totals.flatMap((one) => (left(limit) === 1 && leftOf(one, limit) === 1 ? one.id : []));
  return { probe, bindingLimitsAt };
}

const limitsOf = async (probe: LimitProbe) => (await searchLimits(probe)).limits;
const requests = fc.oneof(fc.integer({ min: 2, max: 30 }), fc.integer({ min: 2, max: 1e9 }));

test("a larger limit, a smaller amount, wrong guesses, and more irrelevant numbers never hide a limit", async () => {
  const shape = fc.record({
    headrooms: fc.uniqueArray(requests, { minLength: 1, maxLength: 4 }),
    amount: fc.integer({ min: 1, max: 5_000 }),
    timesMax: fc.constantFrom(1, 7, Infinity),
    repeats: fc.constantFrom(0, 12),
    irrelevant: fc.nat(12),
    marks: fc.array(fc.array(requests), { maxLength: 3 }),
    hasCount: fc.boolean(),
  });
  await fc.assert(
    fc.asyncProperty(shape, async ({ headrooms, amount, timesMax, repeats, irrelevant, marks, hasCount }) => {
      const totals = headrooms.map((headroom, at) => {
        const isCount = hasCount && at === 0;
        return {
          id: `total ${at}`,
          isCount,
          marks,
          most: isCount ? headroom : headroom * amount + (headroom % amount),
        };
      });
      const others = Array.from({ length: irrelevant }, (_, at) => ({ id: `other ${at}`, marks }));
      const { probe, bindingLimitsAt } = service([...others, ...totals], {
        amount,
        amountMax: timesMax * amount,
        repeats,
      });
      const { limits, free, open } = await searchLimits(probe);
      // Each limit must get a state in which only that limit refuses the second request.
      expect(limits.map(bindingLimitsAt).sort()).toEqual(totals.map(({ id }) => [id]));
      expect([free, open]).toEqual([others.map(({ id }) => id), []]);
    }),
    { numRuns: 200 },
  );
});

test("two numbers that run out together are never edited apart", async () => {
  await fc.assert(
    fc.asyncProperty(requests, async (most) => {
      const totals = [{ id: "balance", most }, { id: "version" }, { id: "ledger", most }];
      const { probe, bindingLimitsAt } = service(totals, { amountMax: 1 });
      expect((await limitsOf(probe)).map(bindingLimitsAt)).toEqual([["balance", "ledger"]]);
    }),
  );
});

test("a cap as large as the balance is a limit of its own if the service refills only the balance", async () => {
  const { probe, bindingLimitsAt } = service([
    { id: "balance", most: 90, isRefilled: true },
    { id: "cap", most: 90 },
  ]);
  expect((await limitsOf(probe)).map(bindingLimitsAt)).toEqual([["balance", "cap"], ["cap"]]);
});

test("funds for only one request hide no limit", async () => {
  const { probe } = service([
    { id: "cap", most: 90 },
    { id: "balance", most: 1 },
  ]);
  expect(await limitsOf(probe)).toEqual([{ stored: { balance: -2, cap: 89 } }]);
});

test("the search prefers real requests, then a raised amount, then the fewest edits", async () => {
  const at = (most: number, amountMax: number) =>
    limitsOf(service([{ id: "stock", most }, { id: "version" }], { amountMax }).probe);
  expect(await at(5, 1e3)).toEqual([{ repeats: 4 }]);
  expect(await at(500, 1e3)).toEqual([{ amount: { id: "amount", offset: 499 } }]);
  expect(await at(500, 9)).toEqual([{ stored: { stock: 499 } }]);
});

test.for([Infinity, 100])("amounts up to %d find a limit that has no counter", async (amountMax) => {
  const { probe, bindingLimitsAt } = service([{ id: "hidden", most: 777 }], { amountMax });
  expect((await limitsOf({ ...probe, counters: [] })).map(bindingLimitsAt)).toEqual([["hidden"]]);
});

test("a capacity is lowered only if the rows cannot reach it", async () => {
  const at = (most: number) => {
    const quotas = ["price", "cap of seats"].map((id) => ({
      id,
      reach: most - 1,
      isReachedAt: (to: number) => to === most - 1,
    }));
    return limitsOf({ ...service([{ id: "seats", most, isCount: true, reach: 1_000 }]).probe, quotas });
  };
  expect(await at(500)).toEqual([{ stored: { seats: 499 } }]);
  expect(await at(5_000)).toEqual([{ stored: { "cap of seats": 4_999 } }]);
});

test("a number that breaks each request when it is edited is no limit, and hides none", async () => {
  const { probe } = service([{ id: "state" }, { id: "quota", most: 70, isCount: true }]);
  const found = await searchLimits({
    ...probe,
    headroom: async (one) => (one.stored?.["state"] ? "unknown" : probe.headroom(one)),
  });
  expect([found.limits, found.open]).toEqual([[{ stored: { state: 0, quota: 69 } }], []]);
});

test("never-refused needs a probe that has worked, and a count that cannot be raised stays open", async () => {
  const gapsFor = async (far: Headroom) => {
    const [gaps, { probe }] = [[] as CellGap[], service([{ id: "rows", isTotalled: true }])];
    const found = await searchLimits({ ...probe, headroom: async ({ stored }) => (stored?.["rows"] ? far : "both") });
    accountFor(new CandidateLog(gaps, String), { id: "a series" }, found, ["rows"]);
    return gaps;
  };
  expect(await gapsFor("both")).toMatchObject([{ situation: "races", kind: "impossible", rule: "never-refused" }]);
  expect(await gapsFor("unknown")).toMatchObject([{ situation: "races", kind: "limit" }]);
});

test("a right guess ends the search after two probes", async () => {
  const tried: number[] = [];
  await edgeOf({ reach: REACH, marks: [[-4, 729]] }, async (at) => (tried.push(at) > 1 ? "one" : "none"));
  expect(tried).toEqual([REACH, 729]);
});

test("rows that meet no limit are copied again for their owner", async () => {
  const { probe } = service([{ id: "version" }, { id: "rows", most: 70, isCount: true, hasOtherOwner: true }]);
  const found = await searchLimits({
    ...probe,
    headroom: async (one) => (one.stored?.[OWN_ROWS] ? probe.headroom(one) : "both"),
  });
  expect([found.limits, found.free]).toEqual([[{ stored: { [OWN_ROWS]: 1, rows: 69 } }], ["version"]]);
});

test("a limit on one counter does not close rows that are read and cannot be copied", async () => {
  const { probe } = service([
    { id: "rows", isRead: true },
    { id: "balance", most: 5 },
  ]);
  const found = await searchLimits({
    ...probe,
    headroom: async (one) => (one.stored?.["rows"] ? "unknown" : probe.headroom(one)),
  });
  expect([found.limits, found.open]).toEqual([[{ repeats: 4 }], ["rows"]]);
});

test("one lowered quota closes one open count, but not two", async () => {
  const openOf = async (ids: readonly string[]) => {
    const found = await searchLimits({
      ...service(ids.map((id) => ({ id, isRead: true }))).probe,
      quotas: [{ id: "cap", reach: 9, isReachedAt: () => false }],
      headroom: async ({ stored = {} }) => (ids.some((id) => stored[id]) ? "unknown" : stored["cap"] ? "one" : "both"),
    });
    return found.open;
  };
  expect([await openOf(["seats"]), await openOf(["seats", "meals"])]).toEqual([[], ["seats", "meals"]]);
});

test("neither the quota of another count nor a limit on the amount closes an open count", async () => {
  const meals = { id: "meals", isRead: true, isCount: true };
  const foundIn = ({ probe }: ReturnType<typeof service>, more: Partial<LimitProbe>) =>
    searchLimits({
      ...probe,
      ...more,
      headroom: async (one) => (one.stored?.["meals"] ? "unknown" : probe.headroom(one)),
    });
  const seats = service([meals, { id: "seats", most: 5_000, isCount: true, reach: 1_000 }]);
  const quotas = [{ id: "cap of seats", reach: 4_999, isReachedAt: () => false }];
  expect(await foundIn(seats, { quotas })).toMatchObject({ limits: [{}], open: ["meals"] });
  const counters = [{ ...meals, reach: REACH }];
  expect(await foundIn(service([{ id: "funds", most: 777 }]), { counters })).toMatchObject({
    limits: [{}],
    open: ["meals"],
  });
});
