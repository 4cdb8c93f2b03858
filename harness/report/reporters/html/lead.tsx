/** The sentences below the headline: what the clients did, what they got, and which faults were injected. */
import type { VNode } from "preact";
import type { Excerpt } from "../../failures/excerpt.ts";
import type { ReportedViolation } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { narrativeOf } from "./failures/narrative.tsx";

export function Lead({ violation, excerpt }: { violation: ReportedViolation; excerpt: Excerpt | null }): VNode {
  if (violation.route) return <p>{violation.route.details.map((text) => `${text}. `)}</p>;
  if (excerpt === null || excerpt.requests.length === 0) return <p>{violation.message}</p>;
  const { message, faults = [] } = violation;
  return (
    <p>
      {narrativeOf(violation, excerpt) ?? `${capitalized(message)}.`}
      {faults.length > 0 && ` ${faults.length === 1 ? "The fault" : "The faults"}: ${faults.join("; ")}.`}
    </p>
  );
}
