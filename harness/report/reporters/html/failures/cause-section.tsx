/**
 * The page section for one cause: the harm, its trace, the steps that reproduce it, the repair, and the commands to
 * rerun it.
 */
import type { VNode } from "preact";
import { lineText } from "../../../../core/source-line.ts";
import type { Excerpt } from "../../../failures/excerpt.ts";
import type { Report } from "../../../report.ts";
import { capitalized } from "../../capitalized.ts";
import { counted } from "../../counted.ts";
import { otherHarmsOf, scriptLines, triggerLines } from "../../failures/advice-lines.ts";
import { codeLines } from "../../failures/code-lines.ts";
import { commandLines, type Line, mainCommandOf, shownFailure } from "../../failures/shown-failure.ts";
import { headlinePrefix, standingText, type ToldCause } from "../../failures/told-causes.ts";
import { Counts } from "../counts.tsx";
import { headlineOf } from "../headline.ts";
import { Lead } from "../lead.tsx";
import { Consequences } from "./consequences.tsx";
import { Evidence } from "./evidence.tsx";
import { Repair } from "./repair.tsx";
import { Logs, TraceView } from "./trace-view.tsx";

export interface CauseProps {
  readonly cause: ToldCause;
  readonly excerpt: Excerpt | null;
  readonly report: Report;
  readonly isFirst: boolean;
  /** The next cause, which this section links to at its end. */
  readonly next: { readonly id: string; readonly headline: string } | null;
}

type Heading = "h2" | "h3";

const COMMANDS: Readonly<Record<string, string>> = {
  debug: "Debug it in a running service",
  script: "See it without Idemproof",
  replay: "See it fail again",
  rerun: "See it fail again, from the same seed",
};

export function CauseSection({ cause, excerpt, report, isFirst, next }: CauseProps): VNode {
  const { lead } = cause;
  const shown = shownFailure(cause);
  const harms = otherHarmsOf(cause);
  const Title = isFirst ? "h1" : "h2";
  const Heading = isFirst ? "h2" : "h3";
  return (
    <section class={isFirst ? "cause first" : "cause"} id={lead.id} aria-labelledby={`${lead.id}-says`}>
      <div class="head">
        <div>
          <Title id={`${lead.id}-says`} class={lead.route && "route"}>
            {headlinePrefix(cause) + headlineOf(shown, excerpt)}
          </Title>
          <Lead violation={shown} excerpt={excerpt} />
          {harms.length > 0 && <p>{`Also wrong: ${harms.join("; ")}.`}</p>}
        </div>
        <Counts violation={shown} excerpt={excerpt} />
      </div>
      <div class={shown.trace ? "explained" : "explained plain"}>
        {shown.trace && (
          <div>
            <Code cause={cause} Heading={Heading} />
            <Heading>What happened</Heading>
            <TraceView trace={shown.trace} />
            <Logs trace={shown.trace} />
          </div>
        )}
        <div class="beside">
          <Recipe cause={cause} Heading={Heading} />
          <Repair violation={shown} Heading={Heading} />
          <Commands cause={cause} Heading={Heading} />
        </div>
      </div>
      <p class="rest">
        <span>
          {cause.number !== undefined && <strong>{`[${cause.number}] `}</strong>}
          {lead.route
            ? `Seen in ${counted(1 + cause.others.length, "trial")}${standingText(cause)}.`
            : `Seen in ${counted(cause.scenarios.length, "scenario")}${standingText(cause)}${cause.scenarios.length > 1 ? ", such as" : ":"} ${lead.scenario}.`}
          {report.causes?.length === 1 && " Nothing else failed."}
        </span>
        {next !== null && (
          <span>
            <strong>Next:</strong> <a href={`#${next.id}`}>{next.headline}</a>
          </span>
        )}
      </p>
      <Evidence violation={shown} excerpt={excerpt} />
      <Consequences cause={cause} />
    </section>
  );
}

function Code({ cause: { code }, Heading }: { cause: ToldCause; Heading: Heading }): VNode | null {
  if (code === undefined) return null;
  return (
    <>
      <Heading>{lineText(code)}</Heading>
      <pre class="code source">
        {codeLines(code).map((line) =>
          line.startsWith(">") ? <strong key={line}>{`${line}\n`}</strong> : `${line}\n`,
        )}
      </pre>
    </>
  );
}

function Recipe({ cause, Heading }: { cause: ToldCause; Heading: Heading }): VNode | null {
  const lines = triggerLines(cause);
  if (lines.length === 0) return null;
  return (
    <div>
      <Heading>When it happens</Heading>
      <dl class="recipe">
        {lines.flatMap(([label, text]) => [
          <dt key={`${label} ${text}`} class={label === "fails" ? "harm" : label === "is fine" ? "held" : "soft"}>
            {capitalized(label)}
          </dt>,
          <dd key={text}>{text}</dd>,
        ])}
      </dl>
    </div>
  );
}

function Commands({ cause: { lead, target }, Heading }: { cause: ToldCause; Heading: Heading }): VNode {
  const main = mainCommandOf(lead);
  const others = commandLines(lead, target).filter(([label]) => label !== main[0]);
  const shown = ([label, command]: Line): VNode => (
    <div key={label}>
      <Heading>
        {`${label === "rerun" && lead.route ? "Test this route again" : COMMANDS[label]} `}
        <button type="button" data-copy={`${lead.id}-${label}`} hidden>
          Copy
        </button>
      </Heading>
      <pre class="code" id={`${lead.id}-${label}`}>
        {command}
      </pre>
    </div>
  );
  return (
    <>
      {shown(main)}
      {scriptLines(lead).map(shown)}
      {others.length > 0 && (
        <details>
          <summary>Other commands</summary>
          {others.map(shown)}
        </details>
      )}
    </>
  );
}
