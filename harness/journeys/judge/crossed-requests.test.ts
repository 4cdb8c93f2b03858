import { expect, test } from "vitest";
import { group, KEYED, played, row, set } from "../../dev/testing/trial-sketch.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { reviewTrial } from "./route-judge.ts";

type Moment = "in flight" | "after a lease" | "to another route";

const NAMES = { A: "A", B: "B with another cents", C: "C with the key of A" };
const order = (cents: number) => row("orders", { cents: String(cents) });
const charge = (cents: number): StateChange => ({ ...order(cents), kind: "call", place: "POST /charges at bank" });
const WORK = { A: [order(10), charge(10)], B: [order(20), charge(20)] };

/** In `B200#2$20`, B gets a 200 with the id 2 and the amount 20. */
function responsesOf(told: string) {
  return told.split(" ").map((one) => {
    const [, letter = "", status, id, cents] = /^(\w)(\d+)(?:#(\d+))?(?:\$(\d+))?$/.exec(one) ?? [];
    return {
      member: NAMES[letter as keyof typeof NAMES],
      status: Number(status),
      reading: status === "200" ? "success" : "refusal",
      wording: status,
      ...(id && { ids: { "/id": id } }),
      ...(cents && { amounts: { "/cents": cents } }),
    };
  });
}

function levelOf(moment: Moment, told: string, changes: readonly StateChange[], work = WORK) {
  const second = moment === "to another route" ? "C" : "B";
  const trial = (kind: "clean" | "variation", all: string, some: readonly StateChange[], end = {}) => {
    const responses = responsesOf(all);
    return played("", some, { kind, sent: responses.map(({ member }) => member) }, { responses, ...end });
  };
  const baselines = [trial("clean", `${second}200#1$20`, work.B), trial("clean", `A200#1$10 ${second}422`, work.A)];
  const sketch = group({ A200: work.A, "A200 A200": work.A }, KEYED, baselines);
  const requests = { [NAMES.B]: { route: "A", otherField: "cents" }, [NAMES.C]: { route: "C" } };
  const route: RouteGroup = {
    ...sketch,
    facts: { ...sketch.facts, requests, results: [{ field: "/id", idIn: "orders" }] },
  };
  const expects = [["A"], [NAMES[second]], ["A", NAMES[second]]];
  const end = { expects, hasExpired: moment === "after a lease" };
  return reviewTrial(route, trial("variation", told, changes, end)).level;
}

const BOTH = [...WORK.A, ...WORK.B];

test.each<[Moment, string, string, readonly StateChange[]]>([
  ["in flight", "the second request is refused", "B409 A200#1 A200#1 B422", WORK.A],
  ["in flight", "the second request wins", "B200#1 A422 A422 B200#1", WORK.B],
  ["after a lease", "each client gets its own result", "B200#1$20 A200#2$10 A422 B200#1$20", BOTH],
  ["after a lease", "the first request leaves work of its own", "B200#1 A409 A422 B200#1", [...WORK.B, charge(10)]],
  ["after a lease", "no request succeeds", "B422 A409 A409 B422", [charge(10)]],
  ["to another route", "both requests run", "C200#1 A200#2 A200#2 C200#1", BOTH],
])("%s, it is right that %s", (moment, _, told, changes) => {
  expect(levelOf(moment, told, changes)).toBe("right");
});

test.each<[Moment, string, string, readonly StateChange[]]>([
  ["in flight", "both payloads take effect", "B200#1 A200#2 A422 B200#1", BOTH],
  ["in flight", "the second request gets an empty success", "A200 B200 A200 B422", WORK.A],
  ["after a lease", "a retry gets the other id", "B200#1 A200#2 A422 B200#2", BOTH],
  ["after a lease", "a retry gets the other amount", "B200$20 A200$10 A422 B200$10", BOTH],
  ["after a lease", "the late holder gets the other id", "B200#1 A200#1 A422 B200#1", BOTH],
  ["after a lease", "a success has the other charge", "B200#1 A422 A422 B200#1", [order(20), charge(10)]],
  ["after a lease", "a success has the other row", "B200#1 A422 A422 B200#1", [order(10), charge(20)]],
  ["to another route", "a retry gets the other id", "C200#1 A200#2 A200#2 C200#2", BOTH],
])("%s, it fails that %s", (moment, _, told, changes) => {
  expect(levelOf(moment, told, changes)).toBe("failure");
});

test("after a lease, the later of two successes may overwrite a row, and a refused request may not", () => {
  const work = { A: [set("cents", "0", "10")], B: [set("cents", "0", "20")] };
  const levels = ["B200 A200 A422 B200", "B200 A409 A422 B200"].map((told) =>
    levelOf("after a lease", told, work.A, work),
  );
  expect(levels).toEqual(["right", "failure"]);
});
