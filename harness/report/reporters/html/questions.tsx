/**
 * Shows the report's questions to the user. A likely defect gets a trace and a suggested repair. All other routes that
 * execute a repeated request again share one table.
 */

import type { VNode } from "preact";
import { answerCommands, type NumberedQuestion, numberedQuestions } from "../../numbered.ts";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { likelyFacts, traceOfQuestion, type Warning } from "../questions.ts";
import { repeatTable, shownChoices } from "../repeat-table.ts";
import { TraceView } from "./failures/trace-view.tsx";
import { Table } from "./table.tsx";

export function Questions({ report }: { report: Report }): VNode | null {
  const questions = numberedQuestions(report);
  if (questions.length === 0) return null;
  return (
    <ul id="questions" class="reasons">
      {questions.map((one, at) => (
        <Question key={one.number} report={report} numbered={one} isFirst={at === 0} />
      ))}
    </ul>
  );
}

function Question({
  report,
  numbered,
  isFirst,
}: {
  report: Report;
  numbered: NumberedQuestion;
  isFirst: boolean;
}): VNode {
  const { question, number } = numbered;
  const trace = traceOfQuestion(question);
  const commands = answerCommands(report, numbered);
  const choices = commands.length > 0 ? commands : shownChoices(question);
  return (
    <li>
      <strong>{`Question [${number}]: `}</strong>
      {question.message}
      {likelyFacts(question).map(([label, text]) => (
        <p key={text}>
          <strong>{`${capitalized(label)}: `}</strong>
          {text}
        </p>
      ))}
      {trace && (
        <details open={isFirst}>
          <summary>{question.incomplete ? "What still goes wrong" : "The request and its repeat"}</summary>
          <TraceView trace={trace} />
        </details>
      )}
      <Repeats question={question} />
      {choices.map(({ when, line }) => (
        <p key={line}>
          {`${when}: `}
          <code>{line}</code>
        </p>
      ))}
    </li>
  );
}

function Repeats({ question }: { question: Warning }): VNode | null {
  const [titles, ...rows] = repeatTable(question);
  if (titles === undefined) return null;
  return (
    <Table label="Repeats that run again" head={titles.map(capitalized)} look="small">
      {rows.map(([route, ...cells]) => (
        <tr key={route}>
          <th scope="row">{route}</th>
          {cells.map((text) => (
            <td key={text}>{text}</td>
          ))}
        </tr>
      ))}
    </Table>
  );
}
