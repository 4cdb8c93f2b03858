/** The other listed violations with the same cause, each with its own anchor. */
import type { VNode } from "preact";
import type { ToldCause } from "../../failures/told-causes.ts";
import { Scrollable } from "../scrollable.tsx";

export function Consequences({ cause: { lead, others } }: { cause: ToldCause }): VNode | null {
  if (others.length === 0) return null;
  return (
    <details>
      <summary>{`${others.length} more ${others.length === 1 ? "example" : "examples"} of this cause`}</summary>
      <Scrollable label={`Violations with the cause of ${lead.id}`}>
        <table>
          <thead>
            <tr>
              <th>Violation</th>
              <th>Scenario</th>
              <th>Promised</th>
              <th>Found</th>
            </tr>
          </thead>
          <tbody>
            {others.map(({ id, scenario, expected, actual }) => (
              <tr key={id} id={id}>
                <th scope="row" class="mono">
                  {id}
                </th>
                <td>{scenario}</td>
                <td>{excerpt(expected)}</td>
                <td>{excerpt(actual)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scrollable>
    </details>
  );
}

/** Limits each excerpt, because a page has up to 290 of them. report.json has the full text. */
const CHARACTERS_MAX = 160;

function excerpt(text: string): string {
  return text.length <= CHARACTERS_MAX ? text : `${text.slice(0, CHARACTERS_MAX)}…`;
}
