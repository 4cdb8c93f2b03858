/** The marks and colours of verdicts. */
import pc from "picocolors";
import type { Report } from "../../report.ts";

export type Colors = ReturnType<typeof pc.createColors>;

export function colorsOf(hasColor: boolean): Colors {
  return pc.createColors(hasColor);
}

export const MARKS = { pass: "✓", fail: "✗", inconclusive: "?", skip: "–", known: "!", impossible: "·" };

type State = Report["verdict"] | "known" | "impossible";

export function mark(state: State, colors: Colors): string {
  return paint(state, colors)(MARKS[state]);
}

export function paint(state: State, { green, red, yellow, dim }: Colors): (text: string) => string {
  return { pass: green, fail: red, inconclusive: yellow, skip: dim, known: yellow, impossible: dim }[state];
}
