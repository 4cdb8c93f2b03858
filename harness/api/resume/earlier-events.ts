/** Chooses which events of earlier runs are copied into the history of a resumed run. */

import { numberedId } from "../../history/attempts/attempt-id.ts";
import type { Event } from "../../model/run/event.ts";
import type { EarlierRoute } from "../../model/run/saved-progress.ts";

/** Returns the events (requests and faults) of the trials and checks that these routes have already finished. */
export function eventsOf(routes: readonly EarlierRoute[], events: readonly Event[]): readonly Event[] {
  const trials = routes.flatMap(({ records }) => records.flatMap(({ group }) => group.trials));
  const references = new Set(trials.map(({ reference }) => reference));
  const checks = routes.flatMap(({ lessons }) => lessons.keyChecks?.judged ?? []);
  const attempts = events.flatMap((event) => {
    if (event.type !== "invoked") return [];
    const { attempt, at } = event;
    const isOfCheck = checks.some(({ id, from, until }) => id === attempt.scenario && from <= at && at <= until);
    return isOfCheck || references.has(attempt.reference) ? attempt : [];
  });
  const ids = new Set(attempts.map(({ id }) => id));
  const operations = new Set<unknown>(attempts.map(({ operation }) => operation));
  const faults = new Set(
    events.flatMap((one) => (one.type === "fault" && operations.has(one.operation) ? one.id : [])),
  );
  return events.filter((event) => {
    if (event.type === "invoked") return ids.has(event.attempt.id);
    if (event.type === "completed") return ids.has(event.attemptId);
    return event.type === "fault" ? faults.has(event.id) : event.type === "blocked" && faults.has(event.faultId);
  });
}

export function lastAttemptIn(events: readonly Event[]): number {
  const numberOf = (event: Event): number => (event.type === "invoked" && numberedId(event.attempt.id)?.number) || 0;
  return events.reduce((last, event) => Math.max(last, numberOf(event)), 0);
}
