/** Shows the repair for a cause with its evidence, or says that the history supports no repair. */
import type { VNode } from "preact";
import type { ReportedViolation } from "../../../report.ts";
import { exampleTexts } from "../../failures/advice-lines.ts";
import { List } from "../lists.tsx";

const NO_DIAGNOSIS = "The history shows what happened, but does not prove which change repairs it.";

interface RepairProps {
  readonly violation: ReportedViolation;
  readonly Heading: "h2" | "h3";
}

export function Repair({ violation: { advice, permit }, Heading }: RepairProps): VNode {
  const facts = advice?.facts ?? [];
  return (
    <div>
      <Heading>{advice === undefined ? "No diagnosis" : `Repair: ${advice.title}`}</Heading>
      {advice?.code && <pre class="code">{advice.code}</pre>}
      {advice?.steps ? <List items={advice.steps} look="" Tag="ol" /> : <p>{advice?.text ?? NO_DIAGNOSIS}</p>}
      {advice && exampleTexts(advice).map((text) => <p key={text}>{text}</p>)}
      {facts.length > 0 && (
        <p>
          <strong>Evidence:</strong> {facts.join(" ")}
        </p>
      )}
      {permit !== undefined && (
        <p>
          If your API means this, permit it in the target file: <code>{permit}</code>
        </p>
      )}
    </div>
  );
}
