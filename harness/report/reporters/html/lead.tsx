/** The sentences below the headline: what the clients did, what they got, and which faults were injected. */
import type { VNode } from "preact";
import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { narrativeOf } from "./narrative.tsx";
import { capitalized, faultText, withLetters } from "./words.ts";

export function Lead({ violation, story }: { violation: ReportedViolation; story: Story | null }): VNode {
  if (story === null || story.requests.length === 0) return <p>{violation.message}</p>;
  const faults = [...new Set(story.faults.map(faultText))];
  return (
    <p>
      {narrativeOf(violation, story) ?? `${capitalized(withLetters(violation.message, story))}.`}
      {faults.length > 0 && ` The test injected ${faults.length === 1 ? "a fault" : "faults"}: ${faults.join("; ")}.`}
    </p>
  );
}
