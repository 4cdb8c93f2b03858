import { expect, test } from "vitest";
import { group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import { NEW_KEY } from "../../model/run/key-use.ts";
import { FORMS } from "../../model/run/route-identity.ts";
import { reviewTrial } from "./route-judge.ts";

const order = () => row("orders", { total: "30" });
const ERROR = { status: 500, reading: "unknown", isPlainError: true };
const SUCCESS = { status: 201, reading: "success" };
const BUSY = { status: 503, reading: "unknown" };

function responsesTo(sent: readonly string[], ...all: readonly object[]) {
  return { responses: sent.map((member, at) => ({ member, ...all[at] })) };
}

test.each([
  ["succeeds with a new key", ERROR, SUCCESS, "failure"],
  ["fails with a new key too", ERROR, ERROR, "right"],
  ["is only told to come back later", BUSY, SUCCESS, "right"],
])("another user who gets a 5xx for a used key, and %s is judged by that", (_, got, withNewKey, level) => {
  const sent = ["A", "A as the user of B"];
  const ofControl = ["A", `A as the user of B ${NEW_KEY}`];
  const control = played(
    "",
    [order()],
    { kind: "clean", sent: ofControl },
    responsesTo(ofControl, SUCCESS, withNewKey),
  );
  const route = group({ A201: [order()], "A201 A201": [order()] }, KEYED, [control]);
  const end = { ...responsesTo(sent, SUCCESS, got), expects: [["A"]] };
  expect(reviewTrial(route, played("", [order()], { kind: "variation", sent }, end)).level).toBe(level);
});

test.each([
  ["fails if each try gets 500", [ERROR, ERROR], "failure"],
  ["passes if its retry succeeds", [ERROR, SUCCESS], "right"],
  ["passes if the service is only busy", [BUSY, BUSY], "right"],
])("a request with an added key %s", (_, got, level) => {
  const sent = [`A ${FORMS.addedKey}`, `A ${FORMS.addedKey}`];
  const route = group({ A201: [order()] }, {}, [played("", [], { kind: "clean", sent }, responsesTo(sent, ...got))]);
  const trial = played("", [], { kind: "repeat", sent }, { ...responsesTo(sent, ...got), expects: [sent] });
  expect(reviewTrial(route, trial).level).toBe(level);
});
