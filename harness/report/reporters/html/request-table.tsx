/** The same facts as the picture, for readers who do not see it. */
import type { VNode } from "preact";
import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { laneOf } from "./lane.ts";
import { partsOf } from "./picture-parts.ts";
import { Scrollable } from "./scrollable.tsx";
import { faultText, relationOf, responseDetail, responseText } from "./words.ts";

export function RequestTable({ violation, story }: { violation: ReportedViolation; story: Story }): VNode {
  const lane = laneOf(violation, story);
  return (
    <details class="same">
      <summary>The picture as a table</summary>
      <Scrollable label={`Requests of ${violation.id}`}>
        <table>
          <thead>
            <tr>
              <th>Request</th>
              <th>Replica</th>
              <th>Sent at</th>
              <th>Answer</th>
              <th>What it did</th>
              <th>Attempt</th>
            </tr>
          </thead>
          <tbody>
            {partsOf(violation, story).map(({ request, letter, marks }) => (
              <tr key={letter}>
                <th scope="row">{`${letter}: ${relationOf(request, story)}`}</th>
                <td>{request.replica}</td>
                <td>{secondsText(request.invokedAt)}</td>
                <td>{`${responseText(request)}, ${responseDetail(request)}`}</td>
                <td>{marks.map(({ verb, name }) => `${verb} ${name}`).join("; ") || "none that a response names"}</td>
                <td class="mono">{request.id}</td>
              </tr>
            ))}
            {lane !== null && (
              <tr>
                <th scope="row">{lane.label}</th>
                <td colSpan={5}>{lane.marks.map(({ verb, name }) => `${verb} ${name}`).join("; ")}</td>
              </tr>
            )}
            {story.faults.map((fault) => (
              <tr key={fault.from}>
                <th scope="row">{`Fault: ${faultText(fault)}`}</th>
                <td>{fault.replica ?? "all"}</td>
                <td>{secondsText(fault.from)}</td>
                <td>{fault.until === null ? "not healed" : `healed at ${secondsText(fault.until)}`}</td>
                <td>{fault.struck ?? ""}</td>
                <td>{fault.phase ?? ""}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scrollable>
    </details>
  );
}

export function secondsText(micros: number): string {
  return `${(micros / 1_000_000).toFixed(4)} s`;
}
