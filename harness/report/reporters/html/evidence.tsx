/** The evidence for a cause: statements, responses, database rows, and curl commands. */
import type { VNode } from "preact";
import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { counted } from "../counted.ts";
import { Exchanges } from "./exchanges.tsx";
import { GroundTruthReading } from "./ground-truth.tsx";
import { Statements } from "./statements.tsx";

export function Evidence({ violation, story }: { violation: ReportedViolation; story: Story | null }): VNode {
  const { id, scenario, requirement } = violation;
  const commands = curlsOf(violation, story);
  return (
    <>
      {story !== null && story.steps.length > 0 && <Statements story={story} />}
      {story !== null && (
        <details>
          <summary>The requests, their responses, and the database</summary>
          <Exchanges story={story} />
          <GroundTruthReading violation={violation} story={story} />
        </details>
      )}
      {commands.length > 0 && (
        <details id={`${id}-curl`}>
          <summary>{`The requests as ${counted(commands.length, "curl line")}`}</summary>
          <p class="soft">
            Names that begin with <code>$</code> stand for the callers’ secrets. Found in {scenario}: {requirement}
          </p>
          <pre class="code">{commands.join("\n\n")}</pre>
        </details>
      )}
    </>
  );
}

/** One command for each request of the picture, so that sending them reproduces the failure. */
export function curlsOf({ witnesses }: ReportedViolation, story: Story | null): readonly string[] {
  return (story?.requests ?? witnesses).map(({ curl }) => curl);
}
