/** The result of a planted defect, and the table that summarises many results. */
import { grouped } from "../../core/grouped.ts";
import type { Reaction } from "../../model/run/proof.ts";

export interface Planted {
  /** The kind of defect, such as `often missing`. */
  readonly kind: string;
  readonly target: string;
  readonly place: string;
  /** Describes where the defect was planted, such as a scenario id or "12 operations". */
  readonly where: string;
  /**
   * `excused` means that the defect passed, and the run says that the target file or the evidence allows it. `unproved`
   * means that it passed at a table or call that the report does not claim to have proved.
   */
  readonly reaction: Reaction | "excused" | "unproved";
}

const COLUMNS = { fails: "failed", asks: "asked", excused: "excused", unproved: "unproved", passes: "passed" } as const;

/** Formats the summary: one line for each undetected defect, and then a table with one row per kind of defect. */
export function plantedLines(all: readonly Planted[]): readonly string[] {
  const passed = all.filter(({ reaction }) => reaction === "passes");
  const byPlace = grouped(passed, ({ target, place, kind }) => `${target}, ${place}: ${kind}`);
  const width = Math.max(0, ...all.map(({ kind }) => kind.length));
  const rowOf = (name: string, cells: readonly unknown[]): string =>
    name.padEnd(width) + cells.map((cell) => String(cell).padStart(10)).join("");
  const countsOf = (some: readonly Planted[]): readonly number[] =>
    Object.keys(COLUMNS).map((reaction) => some.filter((one) => one.reaction === reaction).length);
  return [
    ...[...byPlace].map(([name, same]) => `✗ ${name} passed in ${same.map(({ where }) => where).join("; ")}`),
    rowOf("", Object.values(COLUMNS)),
    ...[...grouped(all, ({ kind }) => kind)].map(([kind, same]) => rowOf(kind, countsOf(same))),
    rowOf("all", countsOf(all)),
  ];
}
