/** The table of how routes with an idempotency key behave. */

import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { KEY_HEADINGS, keyRows } from "../key-table.ts";

export function Keys({ report }: { report: Report }): VNode | null {
  const rows = keyRows(report);
  if (rows.length === 0) return null;
  return (
    <table id="keys">
      <thead>
        <tr>
          {KEY_HEADINGS.map((one) => (
            <th key={one}>{capitalized(one)}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(([situation, result, routes]) => (
          <tr key={`${situation} ${result}`}>
            <th scope="row">{situation}</th>
            <td>{result}</td>
            <td class="soft">{routes}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
