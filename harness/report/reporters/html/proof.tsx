/** Shows the self-check on a page. A long table is summarised, and the full one follows in a collapsed section. */
import type { VNode } from "preact";
import { foldedProof, isFolded, PROOF_COLUMNS, type ProofBlock, placeText, proofCells } from "../proof-table.ts";

const TITLE = "Self-check: would this run notice a second or a missing write?";

export function Proof({ blocks, isClosed }: { blocks: readonly ProofBlock[]; isClosed?: boolean }): VNode | null {
  if (blocks.length === 0) return null;
  if (isClosed)
    return (
      <details id="proof">
        <summary>{TITLE}</summary>
        <Table blocks={blocks} />
      </details>
    );
  return (
    <div id="proof">
      <h2>{TITLE}</h2>
      <Table blocks={foldedProof(blocks)} />
      {isFolded(blocks) && (
        <details>
          <summary>{`All ${blocks.flatMap(({ rows }) => rows).length} places`}</summary>
          <Table blocks={blocks} />
        </details>
      )}
    </div>
  );
}

function Table({ blocks }: { blocks: readonly ProofBlock[] }): VNode {
  return (
    <table>
      {blocks.map(({ heading, rows }) => (
        <tbody key={heading}>
          <tr class="heading">
            {[heading, ...PROOF_COLUMNS].map((text) => (
              <th key={text} scope="col">
                {text}
              </th>
            ))}
          </tr>
          {rows.map((row) => (
            <tr key={row.name}>
              <th scope="row">{placeText(row)}</th>
              {proofCells(row).map(({ result, text }, index, cells) => (
                <td key={index} class={result} colSpan={cells.length === 1 ? 2 : undefined}>
                  {text}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      ))}
    </table>
  );
}
