/** What the trials of a key's life share: the owner's settings, and the record of what they have seen. */

import type { KeySituation, Seen } from "../../../model/run/key-checks.ts";
import { joinedLives, type KeyLife } from "../../../model/run/key-life.ts";
import type { SituationId } from "../../../model/run/scorecard.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import type { JourneyRoute } from "../journey-route.ts";

export function settingsOf({ run }: JourneyRoute): Partial<JourneyFile> {
  return run.plays.tools.stage.target.file.journeys?.[run.facts.journey] ?? {};
}

export function hasClientKey({ request: { key, onceBy } }: JourneyRoute): boolean {
  return key !== undefined && (onceBy === "header" || onceBy === "field");
}

/** A contract says nothing about the ids of events. */
export function promisesOf(route: JourneyRoute): Contract | undefined {
  return hasClientKey(route) ? route.contract : undefined;
}

export function noteLife({ run: { facts } }: JourneyRoute, life: KeyLife): void {
  facts.keyLife = joinedLives(facts.keyLife, life);
}

export function noteCheck(route: JourneyRoute, id: KeySituation, seen: Seen): void {
  noteLife(route, { checks: { [id]: seen } });
}

/** The judge asks the question. `tables.undecided: warn` accepts it. */
export function noteQuestion({ run }: JourneyRoute, situation: SituationId, reason: string): void {
  run.noteGap(situation, run.facts.acceptsQuestions ? "limit" : "undecided", `${reason}: answer the question`);
}
