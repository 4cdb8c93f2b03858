/** Writes the current behaviour of one route into the text of a snapshot. The lines of other routes stay unchanged. */

import type { ObjectStates, StateStep } from "../../model/run/object-states.ts";
import { repeatsIn, stateToSave } from "../../model/run/observed-snapshot.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { SavedState } from "../../model/target/saved-state.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { Answer } from "../../report/numbered.ts";
import { parseSnapshot } from "../../target-file/route-snapshot.ts";
import { withSavedStates } from "../../target-file/saved-states.ts";
import { updatedSnapshot } from "../../target-file/updated-snapshot.ts";
import { logsIn } from "../reports/save-snapshots.ts";

/** `groups` has one journey's routes. The answer `later` accepts a repeat that runs again, `intended` other changes. */
export function withTodaysBehaviour(old: string | undefined, groups: readonly RouteGroup[], answer: Answer): string {
  const ways = groups.filter(({ facts }) => facts.route === answer.subject);
  const isAccepted = answer.word === "later";
  const isOfRepeat = isAccepted || ways.some(({ facts }) => facts.savedRepeat);
  const seen = { route: withoutEnvironment(answer.subject), effects: isOfRepeat ? repeatsIn(ways) : [], isAccepted };
  // A new snapshot must list its `logs`. Otherwise later runs would excuse every table that looks like a log.
  const text = updatedSnapshot(old, [seen], false, old === undefined ? logsIn(groups) : undefined);
  const { states = {} } = parseSnapshot(text);
  const changed = isAccepted ? [] : ways.flatMap(({ facts }) => facts.objects ?? []).filter((one) => one.hasLostGuard);
  const today = changed.map((one) => [one.object, linesOf(one, states[one.object], answer.subject)] as const);
  return withSavedStates(text, states, new Map([...Object.entries(states), ...today]));
}

/** Updates the `saved` lines with the route's changed steps, and changed steps that lead to them, such as a reopen. */
function linesOf({ states }: ObjectStates, saved: readonly SavedState[] | undefined, route: string) {
  if (saved === undefined) return states.map(stateToSave);
  const isOwn = (step: StateStep): boolean => step.route === route && step.was !== undefined;
  const paths = states.flatMap(({ after, steps }) => (steps.some(isOwn) ? `${after},` : []));
  return saved.map((line) => {
    const steps = states.find(({ after }) => String(after) === String(line.after))?.steps ?? [];
    const leadsThere = ({ name, was }: StateStep) =>
      was && paths.some((one) => one.startsWith(`${[...line.after, name]},`));
    const changed = steps.filter((step) => isOwn(step) || leadsThere(step));
    return { ...line, steps: { ...line.steps, ...Object.fromEntries(changed.map((one) => [one.name, one.outcome])) } };
  });
}
