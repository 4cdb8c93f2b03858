/** Reads an object's saved states from the snapshot. Each line there has one state, and the outcome of each request. */

import type { SavedState } from "../../../../model/target/saved-state.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { settingsOf } from "../life/key-life.ts";
import type { ObjectAction, ObjectKind } from "./object-kinds.ts";
import type { Step } from "./steps.ts";
import { stepNamed } from "./steps.ts";

interface SavedObject {
  readonly kind: ObjectKind;
  readonly saved: readonly SavedState[];
}

/**
 * Finds an object's states in the snapshot file, by the name of its table.
 * If the table was renamed, it looks for an entry whose requests all belong to this object.
 */
export function savedStatesOf(route: JourneyRoute, kind: ObjectKind): readonly SavedState[] {
  const { states = {} } = settingsOf(route);
  const tables = tablesIn(route.request.settled);
  const isRenamed = ([name, lines]: readonly [string, readonly SavedState[]]): boolean =>
    tables.has(kind.name) &&
    !tables.has(name) &&
    !name.includes(" /") &&
    lines.every(({ steps }) => Object.keys(steps).every((step) => stepNamed(kind, step)));
  return states[kind.name] ?? Object.entries(states).find(isRenamed)?.[1] ?? [];
}

/** Tells the user how to update these states in the snapshot. A message should name the possible harm first. */
export function howToReplace({ run }: JourneyRoute, saved: readonly SavedState[]): string {
  const lines = [...new Set(saved.flatMap(({ line }) => line ?? []))].sort((one, other) => one - other);
  const where = `${lines.length > 1 ? "lines" : "line"} ${lines.join(", ")} of ${run.facts.snapshot?.name}`;
  return `${lines.length > 0 ? `delete ${where}, and ` : ""}run with --update-routes`;
}

export function savedStepsOf({ saved, kind }: SavedObject, action: ObjectAction): readonly Step[] {
  const names = new Set(saved.flatMap(({ steps }) => Object.keys(steps)));
  return [...names].flatMap((name) => stepNamed(kind, name) ?? []).filter((step) => step.action === action);
}

/** Lists the stocks and balances that the snapshot file names for a request. */
export function savedResourcesOf(object: SavedObject, action: ObjectAction): readonly string[] {
  return savedStepsOf(object, action).flatMap(({ way, site }) => (way === "short" ? site : []));
}
