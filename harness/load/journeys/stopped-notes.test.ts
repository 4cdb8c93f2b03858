import { expect, test } from "vitest";
import { randomOf } from "../../core/random.ts";
import { answer } from "../../dev/testing/history-builder.ts";
import { neutral } from "../../model/contracts/neutral.ts";
import { Meter } from "../figures/meter.ts";
import { StepTally } from "../figures/step-tally.ts";
import type { Journey } from "./journey.ts";
import { stoppedNotes } from "./stopped-notes.ts";
import { Users } from "./users.ts";

const SCRIPT = { method: "POST", path: ["/pay"], headers: [], body: [], takes: [] };
const STEP = { route: "POST /pay", script: SCRIPT, response: answer(201), places: [], awaited: [], waitMs: 0 };

test.each([
  [401, true, true],
  [302, true, true],
  [401, false, false],
  [422, true, false],
])(
  "a user gets %i, a process has restarted: %s, a note names the lost session: %s",
  async (status, hasRestarted, isNamed) => {
    const users = new Users({
      nextJourney: () => ({ steps: [STEP] }) as unknown as Journey,
      meter: new Meter(),
      mix: { duplicates: 0, retries: 0, mismatches: 0 },
      contract: neutral,
      random: randomOf(1),
      now: () => 1,
      stop: new AbortController(),
    });
    await users.play(new StepTally("search", 0, 10), async () => answer(status, {}, { location: "/login" }));
    const notes = stoppedNotes(users, hasRestarted).join("\n");
    expect(notes).toContain("1 user stopped halfway");
    expect(notes.includes("A load does not sign in again")).toBe(isNamed);
  },
);
