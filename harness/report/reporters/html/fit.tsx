/** Shows harm separately from broken promises, and the best fitting contract, as in the terminal. */
import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { FIT_TITLE, fitRows } from "../fit-rows.ts";

export function Fit({ report }: { report: Report }): VNode | null {
  const rows = fitRows(report);
  if (rows.length === 0) return null;
  return (
    <table id="fit">
      <caption>{FIT_TITLE}</caption>
      <tbody>
        {rows.map(({ label, text, details }) => (
          <tr key={label}>
            <th scope="row" class="nowrap">
              {label}
            </th>
            <td>
              {text}
              {details.map((detail) => (
                <p key={detail} class="soft">
                  {detail}
                </p>
              ))}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
