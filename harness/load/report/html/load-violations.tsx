/** The violations of a load: for each invariant its first example, the requests that prove it, and the commands. */
import type { VNode } from "preact";
import { shellWord } from "../../../core/shell-word.ts";
import { counted } from "../../../report/reporters/counted.ts";
import { Facts, List } from "../../../report/reporters/html/lists.tsx";
import { Command, Figures, sentence } from "../../../report/reporters/html/page-parts.tsx";
import { clockText, durationText, largest } from "../charts/chart-axis.ts";
import type { LoadReport, LoadViolation } from "../load-report.ts";
import { isOfSums } from "../load-steps.ts";
import { NOTHING } from "../load-words.ts";

/** The most requests shown per violation. A retry storm can send many for one key, and the history has them all. */
const ATTEMPTS_SHOWN_MAX = 12;
const BAR_WIDTH = 360;

const HARM_TITLES: Readonly<Record<NonNullable<LoadViolation["harm"]>, string>> = {
  twice: "An operation took effect more than once",
  lost: "A confirmed operation had no effect",
  "wrong-answer": "A client got a wrong response",
  stuck: "A retrying client got no final response in time",
  "fails-for-good": "Every retry of a valid request failed",
};

export function LoadViolations({ report }: { report: LoadReport }): VNode | null {
  const { violations, command, reasons } = report;
  if (violations.length === 0) return null;
  // `reasons` begins with one entry per violation.
  const others = reasons.slice(violations.length);
  return (
    <section id="violations">
      <h2>Violations</h2>
      {violations.map((violation, index) => (
        <Violation key={index} violation={violation} number={index + 1} hasTime={!isOfSums(violation, report)} />
      ))}
      <Command id="again" title="Run the same load again" command={command} />
      {others.length > 0 && <h3 class="after">Other findings</h3>}
      <List look="notes" items={others} />
    </section>
  );
}

interface ViolationProps {
  readonly violation: LoadViolation;
  readonly number: number;
  /** False only for a violation found in the sums, which has neither a time nor a history. */
  readonly hasTime: boolean;
}

function Violation({ violation, number, hasTime }: ViolationProps): VNode {
  const { harm, rule, invariant, statement, count, atMs, message, expected, actual, key, history, page } = violation;
  const example = count === 1 ? "It came" : "This example came";
  const time = `${example} ${atMs < 0 ? "before the load" : `after ${clockText(atMs)}`}`;
  return (
    <article class="violation">
      <h3>
        {harm === undefined ? `${rule === undefined ? "A promise" : `The rule ${rule}`} was broken` : HARM_TITLES[harm]}
      </h3>
      <p class="soft">
        {`${counted(count, "violation")} of `}
        <code>{invariant}</code>
        {`: ${sentence(statement)} ${hasTime ? time : "The sums after the load show it"}.`}
      </p>
      <Facts
        facts={{
          Expected: expected,
          Found: <span class="harm">{actual}</span>,
          Details: message,
          Operations: violation.operations?.join(", ") ?? false,
          Key: key !== null && <code>{key}</code>,
          Report: page !== null && <a href={hrefOf(page)}>Open the full report of these requests</a>,
          History:
            history === null ? (
              rule === undefined && hasTime && "already removed when the effect appeared"
            ) : (
              <code>{history}</code>
            ),
        }}
      />

      <Attempts attempts={violation.attempts} label={`Requests of violation ${number}`} />
      {history !== null && (
        <Command
          id={`check-${number}`}
          title="Judge this history again, in the folder of this report"
          command={`npx idemproof check ${shellWord(history)}`}
        />
      )}
    </article>
  );
}

/** Encodes a path as a link relative to the report, so that no text can become an absolute URL. */
function hrefOf(path: string): string {
  return `./${path.split(/[/\\]/).map(encodeURIComponent).join("/")}`;
}

function Attempts({ attempts, label }: Pick<LoadViolation, "attempts"> & { label: string }): VNode {
  const shown = attempts.toSorted((one, other) => one.sentAtMs - other.sentAtMs).slice(0, ATTEMPTS_SHOWN_MAX);
  const began = shown[0]?.sentAtMs ?? 0;
  const spanMs = largest(shown.map(({ sentAtMs, endedAtMs }) => (endedAtMs ?? sentAtMs) - began)) || 1;
  const x = (atMs: number): number => 1 + Math.round(((atMs - began) / spanMs) * (BAR_WIDTH - 5));
  const rows = shown.map(({ id, replica, sentAtMs, endedAtMs, outcome }) => [
    <code key="id">{id}</code>,
    outcome,
    <svg key="bar" width={BAR_WIDTH} height={12} aria-hidden="true">
      <rect
        class={/^\d/.test(outcome) ? "work" : "work unanswered"}
        x={x(sentAtMs)}
        y={1}
        width={Math.max(3, x(endedAtMs ?? began + spanMs) - x(sentAtMs))}
        height={10}
      />
    </svg>,
    replica,
    sentAtMs === began ? "0" : `+${durationText(sentAtMs - began)}`,
    endedAtMs === null ? NOTHING : durationText(endedAtMs - sentAtMs),
  ]);
  const more = attempts.length - shown.length;
  const head = ["request", "outcome", "in flight", "replica", "sent", "took"];
  return (
    <>
      <Figures label={label} table={[head, ...rows]} textColumns={3} />
      <List look="notes" items={more > 0 ? [`The history has ${counted(more, "more request")}.`] : []} />
    </>
  );
}
