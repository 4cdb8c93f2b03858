/** One cause: the harm, the requests that prove it, what to repair, and how to see it fail again. */
import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import type { Story } from "../../story.ts";
import { counted } from "../counted.ts";
import { standingText, type ToldCause } from "../told-causes.ts";
import { Consequences } from "./consequences.tsx";
import { Counts } from "./counts.tsx";
import { curlsOf, Evidence } from "./evidence.tsx";
import { headlineOf } from "./headline.ts";
import { Lead } from "./lead.tsx";
import { NarrowPicture } from "./narrow-picture.tsx";
import { RacePicture } from "./race-picture.tsx";
import { Repair } from "./repair.tsx";
import { RequestTable } from "./request-table.tsx";

export interface CauseProps {
  readonly cause: ToldCause;
  readonly story: Story | null;
  readonly report: Report;
  readonly isFirst: boolean;
  /** The cause that follows, for the line at the end of the first screen. */
  readonly next: { readonly id: string; readonly headline: string } | null;
}

export function CauseSection({ cause, story, report, isFirst, next }: CauseProps): VNode {
  const { lead } = cause;
  const Heading = isFirst ? "h1" : "h2";
  return (
    <section class={isFirst ? "cause first" : "cause"} id={lead.id} aria-labelledby={`${lead.id}-says`}>
      <div class="head">
        <div>
          <Heading id={`${lead.id}-says`}>{headlineOf(lead, story)}</Heading>
          <Lead violation={lead} story={story} />
        </div>
        <Counts violation={lead} story={story} />
      </div>
      {story !== null && (
        <figure>
          <RacePicture violation={lead} story={story} />
          <NarrowPicture violation={lead} story={story} />
          <RequestTable violation={lead} story={story} />
        </figure>
      )}
      <Next cause={cause} story={story} isFirst={isFirst} />
      <p class="rest">
        <span>
          {`Seen in ${counted(cause.scenarios.length, "scenario")}${standingText(cause)}.`}
          {report.causes?.length === 1 && " Nothing else failed."}
        </span>
        {next !== null && (
          <span>
            <strong>Next:</strong> <a href={`#${next.id}`}>{next.headline}</a>
          </span>
        )}
      </p>
      <Evidence violation={lead} story={story} />
      <Consequences cause={cause} />
    </section>
  );
}

function Next({ cause: { lead }, story, isFirst }: Pick<CauseProps, "cause" | "story" | "isFirst">): VNode {
  const Heading = isFirst ? "h2" : "h3";
  const again = lead.replay === "" ? lead.repeat : lead.replay;
  const commands = curlsOf(lead, story);
  const replayId = `${lead.id}-replay`;
  return (
    <div class="next">
      <Repair violation={lead} story={story} Heading={Heading} />
      <div>
        <Heading>
          {lead.replay === ""
            ? "See it fail again, from the same seed"
            : "See it fail again, ten times from the same seed"}{" "}
          <button type="button" data-copy={replayId} hidden>
            Copy
          </button>
        </Heading>
        <pre class="code" id={replayId}>
          {again}
        </pre>
        <p>
          {lead.replay === "" ? "" : "Once repaired: “failed again in 0 of 10”. "}
          {commands.length > 0 && (
            <>
              {story?.faults.length ? "The requests, without the fault: " : "Or send the requests yourself: "}
              <a href={`#${lead.id}-curl`}>{counted(commands.length, "curl line")}</a>
            </>
          )}
        </p>
      </div>
    </div>
  );
}
