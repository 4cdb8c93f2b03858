/** Formats the self-check results as aligned text, for the terminal and for JUnit. */
import pc from "picocolors";
import { printable } from "../printable.ts";
import {
  foldedProof,
  isFolded,
  isUnproved,
  PROOF_COLUMNS,
  type ProofBlock,
  placeText,
  proofCells,
} from "../proof-table.ts";
import type { Colors } from "./terminal-style.ts";

const PLACE_CHARACTERS_MIN = 20;
/** The maximum width of the name column. A longer name shifts only its own row, so the other rows do not wrap. */
const PLACE_CHARACTERS_MAX = 56;
const RESULT_CHARACTERS = 13;

export function proofLines(given: readonly ProofBlock[], colors: Colors = pc.createColors(false)): readonly string[] {
  const blocks = printable(given);
  const lengths = blocks
    .flatMap(({ heading, rows }) => [heading, ...rows.map(placeText)])
    .map(({ length }) => length)
    .filter((length) => length <= PLACE_CHARACTERS_MAX);
  const widths = [Math.max(PLACE_CHARACTERS_MIN, ...lengths), RESULT_CHARACTERS];
  const lineOf = (cells: readonly string[]): string =>
    cells.map((text, index) => (index === cells.length - 1 ? text : text.padEnd(widths[index] ?? 0))).join("  ");
  return blocks.flatMap(({ heading, rows }) => [
    colors.bold(lineOf([heading, ...PROOF_COLUMNS])),
    ...rows.map((row) => {
      const line = lineOf([placeText(row), ...proofCells(row).map(({ text }) => text)]);
      return isUnproved(row) ? colors.yellow(line) : line;
    }),
  ]);
}

/** The shortened table. If it omits places, its last line points to `--verbose`. */
export function briefProofLines(blocks: readonly ProofBlock[], colors: Colors): readonly string[] {
  const lines = proofLines(foldedProof(blocks), colors);
  return isFolded(blocks) ? lines.with(-1, `${lines.at(-1)}  ${colors.dim("(--verbose names all)")}`) : lines;
}
