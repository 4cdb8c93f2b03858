import { expect, test } from "vitest";
import type { HandlerFault, ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../../model/run/trial-steps.ts";
import { smallerTrials, trialCuts } from "./recipe-trials.ts";

const CLEAN = inTurn(["pay", "paid", "refunded"]);
const FAULT: HandlerFault = { id: "write-refused", at: { kind: "write", place: "credits" } };

function cutsOf(plan: TrialPlan, clean = CLEAN): readonly string[] {
  return trialCuts(plan, clean).map(({ without, plan: { kind, words } }) => `no ${without}: ${kind}: ${words}`);
}

test("a clean sequence has nothing to leave out", () => {
  expect(cutsOf(trialOf("clean", CLEAN))).toEqual([]);
});

test("a trial without its fault is clean, and stays in its story", () => {
  const plan = trialOf("fault", CLEAN.with(1, { do: "fail", member: "paid", fault: FAULT }), { story: "renewal" });
  expect(trialCuts(plan, CLEAN)).toEqual([{ without: "fault", plan: trialOf("clean", CLEAN, { story: "renewal" }) }]);
});

test("each repeated delivery is left out by itself, and no first one is", () => {
  expect(cutsOf(trialOf("repeat", [...CLEAN, ...inTurn(["refunded", "paid"])]))).toEqual([
    "no retry: repeat: pay, then paid, then refunded, then paid",
    "no retry: repeat: pay, then paid, then refunded, then refunded",
  ]);
});

test("a race becomes deliveries in each order, and the judge is told which is the clean one", () => {
  const hold: ObjectStep = { do: "hold", member: "refunded", at: { commit: 1 }, meanwhile: ["paid"] };
  expect(cutsOf(trialOf("at-once", [...inTurn(["pay"]), hold]))).toEqual([
    "no overlap: clean: pay, then paid, then refunded",
    "no overlap: order: pay, then refunded, then paid",
  ]);
});

test("an early event never comes before the request that makes it", () => {
  const hold: ObjectStep = { do: "hold", member: "pay", at: "call", meanwhile: ["paid"] };
  expect(cutsOf(trialOf("early", [hold, ...inTurn(["refunded"])]))).toEqual([
    "no overlap: clean: pay, then paid, then refunded",
  ]);
});

test("an overlap that the clean sequence of a story has too is kept", () => {
  const twice: ObjectStep = { do: "hold", member: "pay", at: "call", meanwhile: ["pay"] };
  const clean = [twice, ...inTurn(["expired", "paid"])];
  const cuts = trialCuts(trialOf("order", [twice, ...inTurn(["paid", "expired"])]), clean);
  expect(cuts).toEqual([{ without: "order", plan: trialOf("clean", clean) }]);
});

test("the control of a late event of the setup does not keep that event back", () => {
  const late = trialOf("late-setup", [...CLEAN, ...inTurn(["created"])], { withheld: "created" });
  expect(trialCuts(late, CLEAN)).toEqual([{ without: "order", plan: trialOf("clean", CLEAN) }]);
});

test("a random trial is taken apart into its single disturbances, the most common one first", () => {
  const burst: ObjectStep = { do: "deliver", members: ["paid", "paid", "paid"] };
  const smaller = smallerTrials(trialOf("order", [...inTurn(["pay", "refunded"]), burst]), CLEAN);
  expect(smaller.slice(0, 3).map(({ kind, words }) => `${kind}: ${words}`)).toEqual([
    "clean: pay, then paid, then refunded",
    "repeat: pay, then paid, then refunded, then paid",
    "repeat: pay, then paid, then paid, then refunded",
  ]);
  const kindOf = (words: string) => smaller.find((one) => one.words === words)?.kind;
  expect(kindOf("pay, then refunded, then paid")).toBe("order");
  expect(kindOf("pay, then paid twice at once, then refunded")).toBe("at-once");
});
