/** A defect for a live run, and the evidence that the instrument collects by itself about it. */

export const LIVE_KINDS = [
  "rolled-back-commit",
  "dropped-write",
  "repeated-write",
  "hidden-row",
  "dropped-call",
  "repeated-call",
] as const;

export type LiveKind = (typeof LIVE_KINDS)[number];

/**
 * `often`: every third time. `from-samples`: the same, and it hits the samples of the run too. `in-faults`: each time,
 * for the operations that are in flight while a fault of the run is active.
 */
export const RATES = ["once", "often", "from-samples", "in-faults"] as const;

export type Rate = (typeof RATES)[number];

export interface LivePlace {
  /** `write`: the statement has its write in a `with` clause. */
  readonly verb: "insert" | "update" | "delete" | "write" | "select" | "call";
  /** A table without its schema, or a route such as `POST /send at mail`. */
  readonly name: string;
}

export interface LivePlant {
  readonly kind: LiveKind;
  readonly place: LivePlace;
  readonly rate: Rate;
  /** How many chances pass before the defect first fires. */
  readonly skips: number;
}

/**
 * What became of a statement or a call. `kept`: it took effect. `undone`: the service believes that it did. `repeated`: it
 * changed something twice. `hidden`: it found a row, and the service read that there was none.
 */
export type Fate = "kept" | "undone" | "repeated" | "hidden";

export interface Entry {
  readonly place: LivePlace;
  readonly fate: Fate;
  readonly atMs: number;
}

export interface SeenOperation {
  readonly endpoint: string;
  readonly attempts: string[];
  /** The time of its first success. */
  acknowledgedAtMs: number | null;
  readonly entries: Entry[];
}

export interface Evidence {
  readonly operations: readonly SeenOperation[];
  /** How often the defect changed something, including the samples. */
  readonly fired: number;
  /** Only for a clean run: the defects that could change something. */
  readonly chances: readonly Pick<LivePlant, "kind" | "place">[];
}

export function placeText({ verb, name }: LivePlace): string {
  return `${verb} ${name}`;
}

export function isSamePlace(one: LivePlace, other: LivePlace): boolean {
  return one.verb === other.verb && one.name === other.name;
}
