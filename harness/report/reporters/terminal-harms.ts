/** One line for each kind of harm: whether the run found it, and whether it could have. */
import { HARM_IDS, type Harm } from "../../model/target/harm.ts";
import type { Cell, Column } from "../matrix.ts";
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";
import { type Colors, mark } from "./terminal-style.ts";

type HarmResult = readonly [state: Parameters<typeof mark>[0], text: string];

const LABELS: Readonly<Record<Harm, string>> = {
  twice: "duplicate effects",
  lost: "lost effects",
  "wrong-answer": "wrong responses",
  stuck: "stuck retries",
  "fails-for-good": "permanent failures",
};
const LABEL_CHARACTERS = 20;
const PARTIAL = ["pass", "none found for retries; other callers and payloads not checked"] as const;

export function harmLines(report: Report, cells: Column["cells"], colors: Colors): readonly string[] {
  return HARM_IDS.flatMap((harm) => {
    const cell = cells[harm];
    if (cell === undefined) return [];
    const [state, text] = uncheckedResponses(harm, cell, report) ?? resultOf(cell, report);
    return `  ${mark(state, colors)} ${LABELS[harm].padEnd(LABEL_CHARACTERS)}${text}`;
  });
}

/** The matrix counts wrong responses as checked only with a second caller or payload. */
function uncheckedResponses(harm: Harm, { state }: Cell, { invariants, watched }: Report): HarmResult | null {
  if (harm !== "wrong-answer" || state !== "unchecked") return null;
  if (watched?.isReceiver) return ["skip", "does not apply to webhooks and queues"];
  return invariants.some(({ id, verdict }) => id === "refusal-is-true" && verdict === "pass") ? PARTIAL : null;
}

function resultOf(cell: Cell, { known }: Report): HarmResult {
  if (cell.state === "held") return ["pass", "none found"];
  if (!("evidence" in cell))
    return cell.state === "unchecked" ? ["skip", "not checked"] : ["inconclusive", "not decided"];
  const scenarios = Object.keys(cell.evidence.seenIn);
  const found = `found in ${counted(scenarios.length, "scenario")}`;
  if (cell.state === "limit") return ["known", `${found}; a documented limit`];
  if (cell.state === "advice") return ["known", `${found}; does not fail the run`];
  const isKnown = known?.new.every(({ scenario }) => !scenarios.includes(scenario));
  return isKnown ? ["known", `${found}; known`] : ["fail", found];
}
