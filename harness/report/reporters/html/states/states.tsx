/** The section on the states of objects: for each one its findings, its picture, and its table. */
import type { VNode } from "preact";
import { stateName } from "../../../../model/run/object-states.ts";
import type { Report } from "../../../report.ts";
import type { ReportedObject } from "../../../reported-objects.ts";
import { capitalized } from "../../capitalized.ts";
import { counted } from "../../counted.ts";
import { fewNames } from "../../few-names.ts";
import { differencesOf, objectName, outcomeText } from "../../state-lines.ts";
import { List } from "../lists.tsx";
import { diagramOf } from "./diagram.ts";
import { type Layout, layoutOf } from "./layout.ts";
import { findingsIn, type Move, moveName, movesOf } from "./moves.ts";
import { Picture } from "./picture.tsx";
import { StateTable } from "./state-table.tsx";
import { bookingTexts, markOf, markText } from "./step-words.ts";

/** The width of the page's content. */
const WIDTH_PIXELS_MAX = 1200;
/** The numbers of states to try, until the picture fits the page. */
const STATE_COUNTS = [16, 12, 9, 6];
const TRIVIAL_STATES_MAX = 2;
/** More findings and differences would push the picture off the screen. */
const FINDINGS_SHOWN_MAX = 3;
const DIFFERENCES_OPEN_MAX = 5;

export function States({ report: { objects = [] } }: { report: Report }): VNode | null {
  if (objects.length === 0) return null;
  const trivial = objects.filter(isTrivial);
  const nameOf = (one: ReportedObject): string => objectName(one, objects);
  const view = (one: ReportedObject): VNode => <ObjectView key={nameOf(one)} object={one} name={nameOf(one)} />;
  return (
    <section id="states" aria-labelledby="states-says">
      <h2 id="states-says">States</h2>
      <p>
        Each step was sent as a new operation. A box is a state, and an arrow is a step that takes effect. A step inside
        a box keeps the state (↻), leads to another one (→ #2), or was not followed (→ …).
      </p>
      {objects.filter((one) => !isTrivial(one)).map(view)}
      {trivial.length > 0 && (
        <details class="object">
          <summary>{`${counted(trivial.length, "object")} with one or two states: ${fewNames(trivial.map(nameOf))}`}</summary>
          {trivial.map(view)}
        </details>
      )}
    </section>
  );
}

export function hasFailedStep({ objects = [] }: Report): boolean {
  return objects.some(({ states }) => states.some(({ steps }) => steps.some(({ mark }) => mark === "failed")));
}

function isTrivial({ states, bound, unchecked }: ReportedObject): boolean {
  return states.length <= TRIVIAL_STATES_MAX && !bound && !unchecked && !states.some(({ steps }) => steps.some(markOf));
}

interface ObjectProps {
  readonly object: ReportedObject;
  readonly name: string;
}

function ObjectView({ object, name }: ObjectProps): VNode {
  const { states, bound, isUnsaved } = object;
  const moves = movesOf(object);
  const findings = findingsIn(moves).slice(0, FINDINGS_SHOWN_MAX);
  const differences = differencesOf(object);
  const countOf = (outcome: Move["outcome"]): number => moves.filter((move) => move.outcome === outcome).length;
  return (
    <div class="object">
      <h3>
        {name} <span class="soft">{counted(states.length, "state")}</span>
      </h3>
      {bound && <p>{`The search stopped at ${bound}, so there may be more states.`}</p>}
      {isUnsaved && <p>The snapshot does not guard these states yet. To add them, run with `--update-routes`.</p>}
      {findings.map((move) => (
        <Finding key={move.name} move={move} after={states[move.from]?.after ?? []} />
      ))}
      {differences.length > 0 && (
        <details open={findings.length === 0 && differences.length <= DIFFERENCES_OPEN_MAX}>
          <summary>{`${counted(differences.length, "difference")} from the snapshot, without a failure`}</summary>
          <List items={differences} />
        </details>
      )}
      {states.length > 0 && <Pictures object={object} name={name} moves={moves} />}
      {moves.length > 0 && (
        <details>
          <summary>{`Table of ${counted(moves.length, "step")}: ${countOf("refused")} refused, ${countOf("ignored")} ignored`}</summary>
          <StateTable label={`The steps of ${name}`} states={states} moves={moves} />
        </details>
      )}
    </div>
  );
}

/** The shortest way to a marked step, as text that also fits a narrow screen. */
function Finding({ move, after }: { move: Move; after: readonly string[] }): VNode {
  const again = move.way.some(({ route, outcome }) => route === move.route && outcome === move.outcome) ? "again " : "";
  return (
    <div class="finding">
      <b class={move.mark}>{`${capitalized(stateName(after))}: “${move.name}” ${again}${outcomeText(move)}`}</b>
      <ol>
        {[...move.way, move].map((one, index) => (
          <li key={index} class={one === move ? move.mark : undefined}>
            <strong>{`${index + 1}. ${moveName(one)}`}</strong>
            {bookingTexts(one).map((text) => (
              <div key={text}>{text}</div>
            ))}
            {one === move && <b>{markText(move)}</b>}
          </li>
        ))}
      </ol>
    </div>
  );
}

function Pictures({ object, name, moves }: ObjectProps & { moves: readonly Move[] }): VNode {
  const { states } = object;
  const layout = fittedLayout(object, moves);
  const count = layout.boxes.filter(({ tone }) => tone !== "stub").length;
  return (
    <>
      <Picture layout={layout} label={`The states of ${name}`} />
      {count < states.length && (
        <details>
          <summary>{`This picture has ${count} of ${states.length} states. Show all`}</summary>
          <Picture layout={layoutOf(diagramOf(states, moves, states.length), "x")} label={`All states of ${name}`} />
        </details>
      )}
    </>
  );
}

/** The largest picture that fits the page. It always has the whole way to the worst finding. */
function fittedLayout(object: ReportedObject, moves: readonly Move[], [count = 0, ...fewer] = STATE_COUNTS): Layout {
  const needed = (findingsIn(moves)[0]?.way.length ?? 0) + 1;
  const layout = layoutOf(diagramOf(object.states, moves, Math.max(count, needed)), "y");
  return layout.width <= WIDTH_PIXELS_MAX || fewer.length === 0 ? layout : fittedLayout(object, moves, fewer);
}
