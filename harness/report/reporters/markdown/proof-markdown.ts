/** The self-check as Markdown tables. A long one is summarised, and the full one follows in a collapsed section. */

import { printable } from "../printable.ts";
import { foldedProof, isFolded, PROOF_COLUMNS, type ProofBlock, placeText, proofCells } from "../proof-table.ts";
import { folded, tableBlock } from "./markdown-blocks.ts";
import { cell } from "./markdown-cell.ts";

export function proofMarkdown(given: readonly ProofBlock[]): readonly string[] {
  const blocks = printable(given);
  const all = isFolded(blocks) ? blocks.flatMap(tableOf) : [];
  return [...foldedProof(blocks).flatMap(tableOf), ...folded("All places", all)];
}

function tableOf({ heading, rows }: ProofBlock): readonly string[] {
  const cellsOf = ([place = "", second = "", missing = ""]: readonly string[]) => [place, second, missing].map(cell);
  const results = rows.map((row) => [placeText(row), ...proofCells(row).map(({ text }) => text)]);
  return tableBlock([[heading, ...PROOF_COLUMNS], ...results].map(cellsOf));
}
