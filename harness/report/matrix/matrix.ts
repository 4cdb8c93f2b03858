/** Several runs side by side: rows are harms and promises, columns are targets. This is the format of matrix.json. */

import type { Invariant, Result } from "../../model/run/invariant.ts";
import { HARM_IDS, HARMS } from "../../model/target/harm.ts";

export interface Matrix {
  readonly format: 1;
  /** The version of Idemproof. */
  readonly version: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column[];
}

export interface Row {
  readonly kind: "harm" | "promise";
  /** The id of the harm or the invariant. */
  readonly id: string;
  readonly statement: string;
}

export interface Column {
  /** The column's unique name. It is also the name of the folder with the run's reports. */
  readonly name: string;
  readonly versions: Readonly<Record<string, string>>;
  readonly verdict: Result | "not-run";
  /** Why the target did not run, or why parts of its run are inconclusive. */
  readonly reasons: readonly string[];
  readonly run: ColumnRun | null;
  /** The cells by row id. Empty if the target did not run. */
  readonly cells: Readonly<Record<string, Cell>>;
}

export interface ColumnRun {
  readonly startedAt: string;
  readonly seed: number;
  readonly attempts: number;
  readonly scenariosPlayed: number;
}

/**
 * The result of one row for one target. `limit` is a harm that the service's publisher documents. `advice` is an
 * ignored recommendation.
 */
export type Cell =
  | { readonly state: "held" }
  | { readonly state: "unchecked" | "inconclusive"; readonly reason: string }
  | { readonly state: "broken" | "limit" | "advice"; readonly evidence: Evidence };

/** One violation as an example, and where the others are. */
export interface Evidence {
  readonly message: string;
  readonly expected: string;
  readonly actual: string;
  /** The number of violations, by scenario. */
  readonly seenIn: Readonly<Record<string, number>>;
  /** A link into the run's report.html, relative to the folder of the matrix. */
  readonly page: string;
  /** The command that runs the example's scenario again. */
  readonly repeat: string;
}

/** Builds the matrix, with a row for every harm and for each invariant that at least one run checked. */
export function matrixOf(columns: readonly Column[], invariants: readonly Invariant[], version: string): Matrix {
  const harms = HARM_IDS.map((id): Row => ({ kind: "harm", id, statement: HARMS[id] }));
  const promises = invariants
    .filter(({ id }) => columns.some((column) => stateOf(column, id) !== "unchecked"))
    .map(({ id, statement }): Row => ({ kind: "promise", id, statement }));
  return { format: 1, version, rows: [...harms, ...promises], columns };
}

export function stateOf({ cells }: Column, row: string): Cell["state"] {
  return cells[row]?.state ?? "unchecked";
}
