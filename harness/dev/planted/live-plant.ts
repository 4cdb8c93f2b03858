/** The types for a defect that is planted into a live run, and for the planter's independent evidence of its harm. */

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
 * How often a defect fires.
 * - `often`: at every third opportunity.
 * - `from-samples`: like `often`, but also during the calibration samples of the run.
 * - `in-faults`: always, but only for operations that are in flight while an injected fault is active.
 */
export const RATES = ["once", "often", "from-samples", "in-faults"] as const;

export type Rate = (typeof RATES)[number];

export interface LivePlace {
  /** `write` means that the statement writes inside a `with` clause. */
  readonly verb: "insert" | "update" | "delete" | "write" | "select" | "call";
  /** A table without its schema, or a route such as `POST /send at mail`. */
  readonly name: string;
}

export interface LivePlant {
  readonly kind: LiveKind;
  readonly place: LivePlace;
  readonly rate: Rate;
  /** How many opportunities the defect skips before it first fires. */
  readonly skips: number;
}

/**
 * What happened to a statement or a call.
 * - `kept`: it took effect.
 * - `undone`: it took no effect, but the service believes that it did.
 * - `repeated`: it took effect twice.
 * - `hidden`: it found a row, but the service was told that there was none.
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
  /** When the operation got its first successful response. */
  acknowledgedAtMs: number | null;
  readonly entries: Entry[];
}

export interface Evidence {
  readonly operations: readonly SeenOperation[];
  /** How often the defect changed something, including during calibration. */
  readonly fired: number;
  /** The defects that could change something. Only a run without a defect collects them. */
  readonly chances: readonly Pick<LivePlant, "kind" | "place">[];
}

export function placeText({ verb, name }: LivePlace): string {
  return `${verb} ${name}`;
}

export function isSamePlace(one: LivePlace, other: LivePlace): boolean {
  return one.verb === other.verb && one.name === other.name;
}
