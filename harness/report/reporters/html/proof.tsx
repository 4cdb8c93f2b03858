/** The proof on a page. A long one is folded, and the whole follows in a closed section. */
import type { VNode } from "preact";
import { foldedProof, isFolded, PROOF_COLUMNS, type ProofBlock, placeText, proofCells } from "../proof-table.ts";

export function Proof({ blocks }: { blocks: readonly ProofBlock[] }): VNode | null {
  if (blocks.length === 0) return null;
  return (
    <div id="proof">
      <h2>What a planted defect would do to this run</h2>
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
