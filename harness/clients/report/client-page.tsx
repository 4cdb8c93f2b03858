/** report.html for a client: each cause with its requests and its repair, and then all that was checked. */
import type { VNode } from "preact";
import type { Report } from "../../report/report.ts";
import { capitalized } from "../../report/reporters/capitalized.ts";
import { plainHeadline, type ToldCause, toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { documentOf } from "../../report/reporters/html/document.tsx";
import { Facts } from "../../report/reporters/html/lists.tsx";
import { readable } from "../../report/reporters/html/readable.ts";
import { Table } from "../../report/reporters/html/table.tsx";
import { RunTop } from "../../report/reporters/html/top.tsx";

export function clientPage(given: Report): string {
  const report = readable(given);
  const causes = toldCauses(report);
  const title = report.verdict === "pass" ? "No promise was broken" : "This run is inconclusive";
  const remarks = [...report.reasons, ...report.notes].map((text) => <p key={text}>{text}</p>);
  return documentOf(
    `${causes[0]?.title ?? title} · ${report.target}`,
    <>
      <RunTop report={report} />
      <main>
        {causes.length === 0 && (
          <section class="first head">
            <div>
              <h1>{title}</h1>
              <p>{`${report.attempts} attempts in ${report.starts?.length} starts, under the contract ${report.contract}.`}</p>
              {remarks}
            </div>
          </section>
        )}
        {causes.map((cause, index) => (
          <Cause key={cause.lead.id} cause={cause} isFirst={index === 0} />
        ))}
        <section id="checked">
          <h2>What was checked</h2>
          {causes.length > 0 && remarks}
          <TextTable
            label="Checks"
            head={["Check", "Verdict", "What must hold", "Remark"]}
            rows={report.invariants.map((one) => [
              one.id,
              one.verdict,
              one.statement,
              one.reasons[0] ?? `${one.checked} checked`,
            ])}
          />
          <TextTable
            label="Scenarios"
            head={["Scenario", "Verdict", "What happens", "Remark"]}
            rows={report.scenarios.map((one) => [
              one.id,
              one.verdict,
              one.title,
              [...one.failed, ...one.reasons].join(", "),
            ])}
          />
        </section>
      </main>
    </>,
  );
}

function Cause({ cause, isFirst }: { cause: ToldCause; isFirst: boolean }): VNode {
  const { title, lead, others, isAdvice } = cause;
  const Heading = isFirst ? "h1" : "h2";
  const began = lead.witnesses[0]?.invokedAt ?? 0;
  return (
    <section id={lead.id} class={isFirst ? "first" : ""}>
      <div class="head">
        <div>
          <Heading>{plainHeadline(cause)}</Heading>
          <p>{`${lead.harm === undefined ? title : `${capitalized(lead.message)}.`}${isAdvice ? " This does not fail the run." : ""}`}</p>
        </div>
        <Facts facts={{ Expected: lead.expected, Found: <span class="harm">{lead.actual}</span> }} />
      </div>
      <TextTable
        label={`Requests of ${lead.id}`}
        head={["Attempt", "Time", "Request", "What happened"]}
        rows={lead.witnesses.map((one) => [
          one.id,
          `${((one.invokedAt - began) / 1e6).toFixed(3)} s`,
          one.request,
          one.outcome,
        ])}
      />
      <div class="next">
        <div>
          <h2>Repair</h2>
          <p>{lead.repair}</p>
        </div>
        <div>
          <h2>See it again</h2>
          <pre>{lead.repeat}</pre>
          {others.map(({ id, scenario }) => (
            <p key={id} id={id}>{`Also in ${scenario}`}</p>
          ))}
        </div>
      </div>
    </section>
  );
}

function TextTable({
  label,
  head,
  rows,
}: {
  label: string;
  head: readonly string[];
  rows: readonly string[][];
}): VNode {
  return (
    <Table label={label} head={head}>
      {rows.map((row) => (
        <tr key={row[0]}>
          {head.map((name, index) => (
            <td key={name} class={row[index] === "fail" ? "fail" : ""}>
              {row[index]}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
}
