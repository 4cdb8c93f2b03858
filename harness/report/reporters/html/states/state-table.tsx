/** Every step in every state, with those that a picture leaves out. */
import type { VNode } from "preact";
import { hasEffect, stateName } from "../../../../model/run/object-states.ts";
import type { ReportedState } from "../../../reported-objects.ts";
import { Table } from "../table.tsx";
import { nextText } from "./diagram.ts";
import type { Move } from "./moves.ts";
import { bookingTexts, markOf, markText } from "./step-words.ts";

interface TableProps {
  readonly label: string;
  readonly states: readonly ReportedState[];
  readonly moves: readonly Move[];
}

export function StateTable({ label, states, moves }: TableProps): VNode {
  const columns = Object.entries({
    "Takes effect": moves.filter(({ outcome }) => hasEffect(outcome)),
    "Ignored: succeeds, and changes nothing": moves.filter(({ outcome }) => outcome === "ignored"),
    Refused: moves.filter(({ outcome }) => outcome === "refused"),
  }).filter(([, own]) => own.length > 0);
  return (
    <Table label={label} head={["State", ...columns.map(([title]) => title)]}>
      {states.map(({ after, values }, position) => (
        <tr key={position}>
          <th scope="row">
            {`#${position + 1} ${stateName(after)}`}
            <div class="soft">{values.join(", ")}</div>
          </th>
          {columns.map(([title, own]) => (
            <Steps key={title} moves={own.filter(({ from }) => from === position)} />
          ))}
        </tr>
      ))}
    </Table>
  );
}

function Steps({ moves }: { moves: readonly Move[] }): VNode {
  const detailed = moves.filter((move) => hasEffect(move.outcome) || markOf(move));
  return (
    <td>
      {detailed.map((move) => (
        <div key={move.name} title={move.route}>
          {hasEffect(move.outcome) ? `${move.name} → ${nextText(move)} ` : `${move.name} `}
          {move.bookings.length > 0 && <span class="soft">{`(${bookingTexts(move).join(", ")}) `}</span>}
          {markOf(move) && <b class={markOf(move)}>{markText(move)}</b>}
        </div>
      ))}
      {moves.flatMap((move) => (detailed.includes(move) ? [] : move.name)).join(", ")}
    </td>
  );
}
