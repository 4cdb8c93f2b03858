/** The steps of an object as the edges of a graph, and the shortest way to each of them. */
import { type ReportedObject, type ReportedStep, rankOf } from "../../../reported-objects.ts";

export interface Move extends ReportedStep {
  /** The position of the state in which the step was tried. */
  readonly from: number;
  /** The fewest moves that lead to that state. */
  readonly way: readonly Move[];
}

/** Searches breadth first, and prefers the way after which a state is named. The worst marks come first. */
export function movesOf({ states }: ReportedObject): readonly Move[] {
  const ways = new Map<number, readonly Move[]>([[0, []]]);
  const moves: Move[] = [];
  for (const [from, way] of ways)
    for (const step of states[from]?.steps ?? []) {
      const move = { ...step, from, way };
      moves.push(move);
      if (step.to === undefined) continue;
      const [known, longer] = [ways.get(step.to), [...way, move]];
      const isNamed = states[step.to]?.after.every((name, index) => longer[index]?.name === name);
      if (known === undefined || (isNamed && known.length === longer.length)) ways.set(step.to, longer);
    }
  // Shards that disagree about a step can leave a state without a way to it.
  const others = states.flatMap(({ steps }, from) =>
    ways.has(from) ? [] : steps.map((one) => ({ ...one, from, way: [] })),
  );
  return [...moves, ...others].sort((one, other) => rankOf(one) - rankOf(other));
}

/** Each step that fails or has a question, in the first state where it does. */
export function findingsIn(moves: readonly Move[]): readonly Move[] {
  const marked = moves.filter(({ mark }) => mark === "failed" || mark === "asked");
  return marked.filter((move) => marked.find(({ name }) => name === move.name) === move);
}

export function moveName({ name, way }: Move): string {
  return way.some((one) => one.name === name) ? `${name} again` : name;
}
