/** Asks the store about the transactions whose outcome a fault has hidden from the service. It changes no table. */
import { setTimeout as sleep } from "node:timers/promises";
import { addNote, outcomesOf, readNotes } from "../tally.ts";
import type { Driver } from "./drivers/driver.ts";
import type { Query } from "./part.ts";

/** Shorter than the time from the last fault of a run to its end. */
const PAUSE_MS = 400;

export async function settle(file: string, driver: Driver, query: Query): Promise<never> {
  for (;;) {
    await sleep(PAUSE_MS);
    const notes = readNotes(file);
    const outcomes = outcomesOf(notes);
    for (const note of notes) {
      if (note.kind !== "committing" || outcomes.has(note.transaction)) continue;
      // The store may be down. The next round asks again.
      const outcome = await driver.outcomeOf(query, note.receipt).catch(() => undefined);
      if (outcome) addNote(file, { kind: "ended", transaction: note.transaction, outcome });
    }
  }
}
