/** What decides the result of a bench: violations and thresholds. */
import type { VNode } from "preact";
import { counted } from "../../../../report/reporters/counted.ts";
import { Command, Facts, Figures, sentence, ThresholdMark } from "../../../../report/reporters/html/page-parts.tsx";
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
              <dl class="count plain">
                <Facts facts={{ Expected: expected, Found: <span class="harm">{actual}</span>, Example: message }} />
              </dl>
            </article>
          ))}
          <Command id={`check-${index}`} title="List every violation with its requests" command={check} />
        </>
      ))}
    </section>
  );
}

export function Thresholds({ thresholds }: Pick<BenchReport, "thresholds">): VNode | null {
  if (thresholds.length === 0) return null;
  const rows = thresholds.map(({ text, target, result, reason }) => [
    <ThresholdMark key="result" result={result} />,
    <code key="text">{text}</code>,
    target,
    reason,
  ]);
  return (
    <section id="thresholds">
      <h2>Thresholds</h2>
      <Figures label="Thresholds" head={["result", "threshold", "target", "found"]} rows={rows} textColumns={4} />
    </section>
  );
}
