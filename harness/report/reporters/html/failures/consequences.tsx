/** The other listed violations with the same cause, each with its own anchor. */
import type { VNode } from "preact";
import { truncated } from "../../../../core/truncated.ts";
import type { ToldCause } from "../../failures/told-causes.ts";
import { Table } from "../table.tsx";

export function Consequences({ cause: { lead, others } }: { cause: ToldCause }): VNode | null {
  if (others.length === 0) return null;
  return (
    <details>
      <summary>{`${others.length} more ${others.length === 1 ? "example" : "examples"} of this cause`}</summary>
      <Table label={`Violations with the cause of ${lead.id}`} head={["Violation", "Scenario", "Promised", "Found"]}>
        {others.map(({ id, scenario, expected, actual }) => (
          <tr key={id} id={id}>
            <th scope="row" class="mono">
              {id}
            </th>
            <td>{scenario}</td>
            <td>{truncated(expected, CHARACTERS_MAX)}</td>
            <td>{truncated(actual, CHARACTERS_MAX)}</td>
          </tr>
        ))}
      </Table>
    </details>
  );
}

/** Limits each excerpt, because a page has up to 290 of them. report.json has the full text. */
const CHARACTERS_MAX = 160;
