/** Shows the stored effects of the operation, and the final state of its key. */
import type { VNode } from "preact";
import type { Excerpt, ExcerptEffect } from "../../../failures/excerpt.ts";
import type { ReportedViolation } from "../../../report.ts";
import { Table } from "../table.tsx";

const ROWS_MAX = 20;

export function GroundTruthReading({
  violation: { key },
  excerpt,
}: {
  violation: ReportedViolation;
  excerpt: Excerpt;
}): VNode {
  const { effects, charges, records, more } = excerpt;
  return (
    <>
      <p class="after">
        {key === null ? (
          "The request had no key. "
        ) : (
          <>
            Key <code>{key}</code>.{" "}
          </>
        )}
        {records === null ? "" : `Its record at the end: ${records.join(", ") || "none"}. `}
        {more > 0 && `${more} more requests had this key.`}
      </p>
      {effects !== null && <Rows title="The stored effects" rows={effects} excerpt={excerpt} />}
      {charges !== null && (
        <Rows
          title={excerpt.route ? `The effects at ${excerpt.route.dependency}` : "The charges at the processor"}
          rows={charges}
          excerpt={excerpt}
        />
      )}
    </>
  );
}

function Rows({ title, rows, excerpt }: { title: string; rows: readonly ExcerptEffect[]; excerpt: Excerpt }): VNode {
  const columns = Object.keys(rows[0]?.columns ?? {});
  if (rows.length === 0) return <p class="soft">{`${title}: none for this operation.`}</p>;
  const head = [...columns, "Reported to the client"];
  return (
    <>
      <Table label={`${title}, ${excerpt.violation}`} head={head} look="small" caption={title}>
        {rows.slice(0, ROWS_MAX).map(({ name, columns: values, request }) => (
          <tr key={name}>
            {columns.map((column) => (
              <td key={column} class="mono">
                {values[column]}
              </td>
            ))}
            <td>{toldBy(request, excerpt)}</td>
          </tr>
        ))}
      </Table>
      {rows.length > ROWS_MAX && <p class="soft">{`and ${rows.length - ROWS_MAX} more rows, see history.ndjson`}</p>}
    </>
  );
}

function toldBy(request: string | null, { requests }: Excerpt): string {
  const label = requests.find(({ id }) => id === request)?.label;
  return label === undefined ? "by no response above" : `by the response to ${label}`;
}
