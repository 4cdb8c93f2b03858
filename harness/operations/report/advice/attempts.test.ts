import { expect, test } from "vitest";
import { HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { Format1Upgrade } from "../../../history/upgrade/format-1.ts";
import type { Event } from "../../../model/run/event.ts";
import { hasOtherCredential } from "./attempts.ts";

/** Returns whether the second and the third of three attempts use a different credential than the first. */
function differences(scenario: string, credentials: readonly (number | undefined)[]): readonly boolean[] {
  const sketch = new HistorySketch().attempt({}, 0, 1).attempt({}, 2, 3).attempt({}, 4, 5);
  const left = [...credentials];
  const events = sketch.events().map((event): Event => {
    if (event.type === "scenario") return { ...event, id: scenario };
    if (event.type !== "invoked") return event;
    return { ...event, attempt: { ...event.attempt, scenario, credential: left.shift() } };
  });
  const upgrade = new Format1Upgrade();
  const [first, ...others] = historyOf(events.map((event) => upgrade.event(event))).scenarios[0]?.attempts ?? [];
  return others.map((other) => first !== undefined && hasOtherCredential(first, other));
}

test("the history says which attempts used another credential, whatever their ids and their scenario are", () => {
  expect(differences("any", [undefined, undefined, 0])).toEqual([false, true]);
  expect(differences("other-credential", [0, 0, 1])).toEqual([false, true]);
});

test("in the history of an earlier release, only the scenario other-credential changes it, with every attempt", () => {
  expect(differences("other-credential", [])).toEqual([true, false]);
  expect(differences("any", [])).toEqual([false, false]);
});
