/** The violations of a bench: for each invariant its first example, and the command that lists all. */
import type { VNode } from "preact";
import { counted } from "../../../../report/reporters/counted.ts";
import { Facts } from "../../../../report/reporters/html/lists.tsx";
import { Command, sentence } from "../../../../report/reporters/html/page-parts.tsx";
import type { BenchReport } from "../bench-report.ts";

export function Violations({ targets }: Pick<BenchReport, "targets">): VNode | null {
  const broken = targets.filter(({ violations }) => violations.length > 0);
  if (broken.length === 0) return null;
  return (
    <section id="violations">
      <h2>Violations</h2>
      {broken.map(({ target, violations, check }, index) => (
        <>
          {violations.map(({ invariant, statement, count, message, expected, actual }) => (
            <article key={invariant} class="violation">
              <h3>{`${counted(count, "violation")} of ${invariant} in ${target}`}</h3>
              <p class="soft">{sentence(statement)}</p>
              <Facts facts={{ Expected: expected, Found: <span class="harm">{actual}</span>, Example: message }} />
            </article>
          ))}
          <Command id={`check-${index}`} title="List every violation with its requests" command={check} />
        </>
      ))}
    </section>
  );
}
