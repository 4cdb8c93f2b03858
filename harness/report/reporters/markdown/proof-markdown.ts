/** The self-check as Markdown tables. A long one is summarised, and the full one follows in a collapsed section. */

import { printable } from "../printable.ts";
import { foldedProof, isFolded, PROOF_COLUMNS, type ProofBlock, placeText, proofCells } from "../proof-table.ts";
import { cell } from "./markdown-cell.ts";

export function proofMarkdown(given: readonly ProofBlock[]): readonly string[] {
  const blocks = printable(given);
  const short = foldedProof(blocks).flatMap(tableOf);
  if (!isFolded(blocks)) return short;
  return [...short, "<details><summary>All places</summary>", "", ...blocks.flatMap(tableOf), "</details>", ""];
}

function tableOf({ heading, rows }: ProofBlock): readonly string[] {
  const lineOf = ([place = "", second = "", missing = ""]: readonly string[]): string =>
    `| ${[place, second, missing].map(cell).join(" | ")} |`;
  return [
    lineOf([heading, ...PROOF_COLUMNS]),
    "| --- | --- | --- |",
    ...rows.map((row) => lineOf([placeText(row), ...proofCells(row).map(({ text }) => text)])),
    "",
  ];
}
