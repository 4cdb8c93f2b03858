/**
 * The page section on what was and was not checked, and how to add checks. It is collapsed, because most readers want
 * the failure.
 */

import type { VNode } from "preact";
import { isKeylessRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { counted } from "../counted.ts";
import { toldCauses } from "../failures/told-causes.ts";
import { proofOfRun } from "../proof-table.ts";
import { watchedText } from "../watched-text.ts";
import { Coverage, Remarks } from "./coverage.tsx";
import { List } from "./lists.tsx";
import { Proof } from "./proof.tsx";
import { Questions } from "./questions.tsx";
import { Summary } from "./summary.tsx";
import { Table } from "./table.tsx";

const NOTES_MAX = 50;

type Verdict = Report["verdict"];

const WORDS: Readonly<Record<Verdict, string>> = {
  pass: "✓ held",
  fail: "✕ violated",
  inconclusive: "? inconclusive",
  skip: "– not checked",
};

export function Checked({ report }: { report: Report }): VNode {
  const { invariants, scenarios, notes } = report;
  const hasFailure = toldCauses(report).length > 0;
  const isKeyless = isKeylessRun(report);
  return (
    <section id="checked" aria-labelledby="checked-says">
      <h2 id="checked-says">{hasFailure ? "What was tested" : "All checks"}</h2>
      {hasFailure && (
        <>
          <Summary report={report} />
          <Questions report={report} />
          <p class="after">{`${capitalized(watchedText(report))}.`}</p>
          <Remarks report={report} />
          <Coverage report={report} />
        </>
      )}
      <Proof blocks={proofOfRun(report)} isClosed />
      {notes.length > 0 && (
        <details>
          <summary>{counted(notes.length, "note")}</summary>
          <List items={notes} most={NOTES_MAX} />
        </details>
      )}
      <details>
        <summary>
          {isKeyless ? "The checks of this run" : `All ${invariants.length} checks that Idemproof knows`}
        </summary>
        <Table label="Checks" head={["Verdict", "Check", "Name", "Checked", "Why not"]} numbers={["Checked"]}>
          {invariants.map(({ id, verdict, statement, checked, reasons }) => (
            <tr key={id} id={id}>
              <td class={`nowrap ${verdict}`}>{WORDS[verdict]}</td>
              <th scope="row">{statement}</th>
              <td class="mono">{id}</td>
              <td class="n">{checked}</td>
              <td class="soft">{verdict === "pass" || verdict === "fail" ? "" : reasons[0]}</td>
            </tr>
          ))}
        </Table>
      </details>
      <details>
        <summary>{isKeyless ? "The scenarios of this run" : `All ${scenarios.length} scenarios`}</summary>
        <Table label="Scenarios" head={["Verdict", "Scenario", "Requests", "Why not"]} numbers={["Requests"]}>
          {scenarios.map(({ id, title, verdict, attempts, reasons }) => (
            <tr key={id} id={`scenario-${id}`}>
              <td class={`nowrap ${verdict}`}>{WORDS[verdict]}</td>
              <th scope="row">{title}</th>
              <td class="n">{attempts}</td>
              <td class="soft">{reasons[0]}</td>
            </tr>
          ))}
        </Table>
      </details>
    </section>
  );
}
