/**
 * A fake `Explorer`, the part that sends requests such as `pay` to one object. It answers from a state machine, so that
 * tests can explore an object's states, and replay saved states, without a service.
 */

import { Explorer, type State, type Transition } from "../../../journeys/trials/experiments/states/explorer.ts";
import type { ObjectAction, ObjectKind } from "../../../journeys/trials/experiments/states/object-kinds.ts";
import { searchOf } from "../../../journeys/trials/experiments/states/search.ts";
import type { Step } from "../../../journeys/trials/experiments/states/steps.ts";
import type { SavedState } from "../../../model/target/saved-state.ts";

/** Maps each state to the actions that it accepts, and each action to the next state. The first state is `new`. */
export type Machine = Readonly<Record<string, Readonly<Record<string, string>>>>;

export interface Options {
  readonly actions?: readonly string[];
  readonly saved?: readonly SavedState[];
  /** Lets a test override fields of the result of one request (`step`) that is sent in the state `from`. */
  readonly facts?: (step: Step, from: State) => Partial<Transition> | false;
}

export const ACTIONS = ["cancel", "pay", "ship"] as const;

export function stateOf({ path }: State): string {
  return path.flatMap(({ cellChanges }) => cellChanges).at(-1)?.to ?? "new";
}

export function explorerOn(machine: Machine, { actions = ACTIONS, saved = [], facts }: Options = {}): Explorer {
  const all = actions.map((name) => ({ name, peers: [], request: { shape: name } }) as unknown as ObjectAction);
  const checkpoint = { atMs: 0, states: [] };
  const start: State = { checkpoint, object: undefined, trail: [], path: [], next: new Map() };
  const transitions: Transition[] = [];
  const take = async (from: State, step: Step): Promise<Transition | undefined> => {
    if (from.next.has(step.name) || step.action.age || step.way === "other" || step.way === "refilled")
      return from.next.get(step.name);
    const [site, state, path] = [step.action.name, stateOf(from), [...from.path]];
    const next = step.way === "plain" ? machine[state]?.[site] : undefined;
    const transition: Transition = {
      step,
      from,
      to: { ...from, path, next: new Map() },
      sent: { changes: [], route: site, response: { status: next ? 200 : 409 } } as unknown as Transition["sent"],
      outcome: next ? "books" : "refused",
      changes: [],
      moves: next ? [{ site, amount: 5, pattern: { place: site } }] : [],
      cellChanges:
        next && next !== state ? [{ place: "orders", row: "1", column: "status", from: state, to: next }] : [],
      breaksRule: false,
      isEdited: false,
      raised: [],
      mayLackHeadroom: false,
      hasVersion: false,
      ...facts?.(step, from),
    };
    path.push(transition);
    transitions.push(transition);
    from.next.set(step.name, transition);
    return transition;
  };
  const kind = { name: "orders", first: {}, actions: all } as unknown as ObjectKind;
  return {
    kind,
    saved,
    transitions,
    limits: new Map(),
    resources: new Map(),
    start: async () => start,
    take,
    takeOnce(this: Explorer, from: State, step: Step) {
      return this.take(from, step);
    },
    takeSurely: Explorer.prototype.takeSurely,
  } as unknown as Explorer;
}

export async function linesOf(machine: Machine): Promise<readonly SavedState[]> {
  const { states } = await searchOf(explorerOn(machine));
  return states.map(({ after, transitions }, at) => ({
    after,
    steps: Object.fromEntries(transitions.map(({ step, outcome }) => [step.name, outcome])),
    line: at + 1,
  }));
}

export function refusing(after: string[], ...names: string[]): SavedState {
  return { after, steps: Object.fromEntries(names.map((name) => [name, "refused"])), line: 1 };
}

export const chain = (length: number): Machine =>
  Object.fromEntries(Array.from({ length }, (_, at) => [at ? `s${at}` : "new", { pay: `s${at + 1}` }]));
