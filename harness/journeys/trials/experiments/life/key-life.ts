/** Shared by the trials of leases, retention, and failures: reads the user's settings, and records the observed behaviour. */

import type { KeySituation, Seen } from "../../../../model/run/key-checks.ts";
import { joinedLives, type KeyLife } from "../../../../model/run/key-life.ts";
import type { SituationId } from "../../../../model/run/scorecard.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import type { JourneyFile } from "../../../../model/target/journeys.ts";
import { redacted } from "../../../../model/target/secrets.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export function settingsOf({ run, service }: JourneyRoute): Partial<JourneyFile> {
  return service.target.file.journeys?.[run.facts.journey] ?? {};
}

export function hasClientKey({ request: { key, onceBy } }: JourneyRoute): boolean {
  return key !== undefined && (onceBy === "header" || onceBy === "field");
}

/** Returns the contract if the client chooses the idempotency key. Contracts do not cover the event ids of webhooks. */
export function promisesOf(route: JourneyRoute): Contract | undefined {
  return hasClientKey(route) ? route.contract : undefined;
}

export function noteLife({ run: { facts } }: JourneyRoute, life: KeyLife): void {
  facts.keyLife = joinedLives(facts.keyLife, life);
}

export function noteCheck(route: JourneyRoute, id: KeySituation, seen: Seen): void {
  noteLife(route, { checks: { [id]: seen } });
}

/**
 * Marks a scorecard cell as waiting for the user's answer.
 * With `tables.undecided: warn`, the cell does not prevent a pass.
 */
export function noteQuestion({ run }: JourneyRoute, situation: SituationId, reason: string): void {
  const blocksPass = !run.facts.acceptsQuestions;
  run.candidates.leaveOpen({ situation, id: reason }, `${reason}: answer the question`, { blocksPass });
}

/** Adds a note to the report about behaviour that was observed, and that is allowed. */
export function noteRemark({ run: { facts }, service }: JourneyRoute, text: string): void {
  facts.remarks = [...new Set([...(facts.remarks ?? []), redacted(text, service.secrets)])];
}
