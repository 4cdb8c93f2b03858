/** The evidence for a cause: whole requests and responses, and database rows. */
import type { VNode } from "preact";
import type { Excerpt } from "../../../failures/excerpt.ts";
import type { ReportedViolation } from "../../../report.ts";
import { counted } from "../../counted.ts";
import { Exchanges } from "./exchanges.tsx";
import { GroundTruthReading } from "./ground-truth.tsx";

export function Evidence({ violation, excerpt }: { violation: ReportedViolation; excerpt: Excerpt | null }): VNode {
  const commands = violation.trace?.curl ?? [];
  return (
    <>
      {excerpt !== null && (
        <details>
          <summary>
            {violation.action
              ? "The requests and their responses"
              : "The requests, their responses, and the stored data"}
          </summary>
          <Exchanges excerpt={excerpt} />
          {!violation.action && <GroundTruthReading violation={violation} excerpt={excerpt} />}
        </details>
      )}
      {commands.length > 0 && (
        <details id={`${violation.id}-curl`}>
          <summary>{`The requests as ${counted(commands.length, "curl line")}`}</summary>
          <p class="soft">
            Names that begin with <code>$</code> stand for the users’ secrets. The run has used these{" "}
            {violation.action ? "objects" : "keys"}.
          </p>
          <pre class="code">{commands.join("\n\n")}</pre>
        </details>
      )}
    </>
  );
}
