/** The words of one row of a trace. */
import { counted } from "../../core/counted.ts";
import type { Recorded } from "../../model/run/history.ts";
import type { OutboundResult } from "../../model/run/outbound.ts";
import type { TracedCall, TracedStatement } from "../../model/run/trace.ts";
import type { IndeterminateReason } from "../../model/target/operation.ts";
import { faultWords } from "../fault-words.ts";
import type { TraceRow } from "../reported-trace.ts";
import { addedHeaders, changedFields } from "../request-difference.ts";
import type { Cast } from "./labels.ts";
import { type Deed, type Entry, rowsOf } from "./timeline.ts";

const BODY_CHARACTERS_MAX = 100;
const VALUE_CHARACTERS_MAX = 60;
const FIELDS_MAX = 3;
const MAKERS_MAX = 2;

/** `shown`: the requests that have rows. */
export function rowOf(entry: Entry, cast: Cast, shown: readonly Recorded[]): TraceRow {
  switch (entry.type) {
    case "request":
      return { kind: "request", by: cast.labelOf(entry.request), ...requestWords(entry.request, cast, shown) };
    case "response":
      return { kind: "response", by: cast.labelOf(entry.request), ...responseWords(entry.request, cast, shown) };
    case "fault":
      return { kind: "fault", by: "", text: faultWords(entry.fault) };
    case "healed":
      return { kind: "fault", by: "", text: "the fault ends" };
    case "missing":
      return { kind: "missing", by: "", text: stepWords(entry.deed).text.replace(/, (no key|key .*)$/, "") };
    case "deed":
      return { by: makerWords(entry.deed, cast), ...stepWords(entry.deed) };
  }
}

function requestWords(
  request: Recorded,
  { labelOf }: Cast,
  shown: readonly Recorded[],
): Pick<TraceRow, "text" | "result" | "notes"> {
  const { attempt } = request;
  const before = shown.slice(0, shown.indexOf(request));
  const twin = before.find((one) => one.attempt.key === attempt.key);
  const varies = (of: (one: Recorded) => unknown): boolean => new Set(shown.map(of)).size > 1;
  const key =
    attempt.key === null ? "no key" : twin ? `the key of ${labelOf(twin)}` : `key ${JSON.stringify(cut(attempt.key))}`;
  const facts = [
    key,
    ...(varies((one) => one.attempt.caller) ? [`from ${attempt.caller}`] : []),
    ...(varies((one) => one.attempt.credential) && attempt.credential !== undefined ? ["with another credential"] : []),
    ...(attempt.payload.kind === "invalid" ? ["invalid"] : []),
    ...(attempt.condition === null ? [] : [attempt.condition === "slow" ? "made slow" : "made to fail"]),
    `to replica ${attempt.replica}`,
  ];
  const added = twin
    ? addedHeaders(twin.attempt.request, attempt.request).map((name) => `with the header ${name}`)
    : [];
  const changed = twin ? bodyChanges(twin.attempt.request.body, attempt.request.body, labelOf(twin)) : [];
  const notes = [...changed, ...added.slice(0, FIELDS_MAX)];
  return {
    text: `${attempt.request.method} ${attempt.request.path}`,
    result: facts.join(", "),
    ...(notes.length > 0 && { notes }),
  };
}

const NO_RESPONSE: Readonly<Record<IndeterminateReason, string>> = {
  aborted: "the client hangs up",
  timeout: "the client gives up waiting",
  reset: "the connection is reset",
  closed: "the connection is closed",
  truncated: "the response is cut off",
  malformed: "what came is not HTTP",
  oversized: "the response is too long to read",
  open: "still open at the end",
};

function responseWords(
  request: Recorded,
  { labelOf }: Cast,
  shown: readonly Recorded[],
): Pick<TraceRow, "text" | "result" | "notes"> {
  const { outcome, attempt, completedAt } = request;
  if (outcome.kind === "refused") return { text: "no connection", result: `(${outcome.reason})` };
  if (outcome.kind === "indeterminate") return { text: "no response", result: `(${NO_RESPONSE[outcome.reason]})` };
  const { status, body } = outcome;
  const earlier = shown.flatMap((one) =>
    one.completedAt < completedAt && one.outcome.kind === "responded" && one.outcome.status === status
      ? { one, body: one.outcome.body }
      : [],
  );
  const same = earlier.find((other) => other.body.text === body.text && other.body.digest === body.digest);
  if (body.text === "") return { text: String(status) };
  if (same !== undefined) return { text: String(status), result: `the same body as ${labelOf(same.one)}` };
  const twin = earlier.find(({ one }) => one.attempt.key === attempt.key);
  const notes =
    twin && body.text.length > BODY_CHARACTERS_MAX ? bodyChanges(twin.body.text, body.text, labelOf(twin.one)) : [];
  const result = cut(body.text.slice(0, 4 * BODY_CHARACTERS_MAX).replace(/\s*\n\s*/g, " "), BODY_CHARACTERS_MAX);
  return { text: String(status), result, ...(notes.length > 0 && { notes }) };
}

function bodyChanges(before: string, after: string, label: string): string[] {
  if (before === after) return [];
  const fields = changedFields({ body: before }, { body: after }) ?? [];
  if (fields.length === 0) return [`its body differs from that of ${label}: ${cut(after, BODY_CHARACTERS_MAX)}`];
  return fields
    .slice(0, FIELDS_MAX)
    .map(({ name, from, to }) => `${cut(name)}: ${cut(to)}, where ${label} has ${cut(from)}`);
}

function makerWords({ step, makers }: Deed, { labelOf, letterOf }: Cast): string {
  if (makers.length > MAKERS_MAX) return [...new Set(makers.map(letterOf))].map((letter) => `${letter}?`).join(" or ");
  if (makers.length > 0) return makers.map(labelOf).join(" or ");
  return step.worker ?? (step.replica === undefined ? "" : `replica ${step.replica}`);
}

function stepWords({ step, makers }: Deed): Pick<TraceRow, "kind" | "text" | "result"> {
  if (step.type === "call") {
    const key = step.key === null ? (step.noun === null ? "" : ", no key") : `, key ${JSON.stringify(cut(step.key))}`;
    const result = callResult(step);
    return { kind: "call", text: `call to ${step.dependency}: ${step.route}${key}`, ...(result !== "" && { result }) };
  }
  const place = makers.length > 1 ? `connection ${step.connection}: ` : "";
  if (step.type === "disconnect") {
    const when = step.wasInTransaction ? "inside the transaction" : "before the service has the result";
    return { kind: "statement", text: `${place}the connection to the store ends ${when}` };
  }
  const result = statementResult(step);
  const text = step.isAutocommit ? "commit (automatic)" : step.text;
  return { kind: "statement", text: `${place}${text}`, ...(result !== "" && { result }) };
}

function statementResult(step: TracedStatement): string {
  const { result, kind, endedAt, hasWaited } = step;
  if (endedAt === null) return "no result";
  if (kind === "commit" && result === "ROLLBACK") return "rolled back";
  const isSilent = kind !== "read" && kind !== "write" && !step.hasFailed && step.writes.length === 0;
  const rows = /^(null|empty)$/.test(result) ? null : rowsOf(step);
  const words = rows === null ? result : rows === 0 ? "no row" : counted(rows, "row");
  return [...(hasWaited ? ["waits for a lock"] : []), ...(isSilent || words === "" ? [] : [words])].join(", then ");
}

const CALL_RESULTS: Readonly<Record<OutboundResult, string>> = {
  executed: "takes effect",
  replayed: "replayed, no new effect",
  declined: "declined",
  refused: "refused",
  mismatch: "refused: the key was used with another payload",
  "in-flight": "refused: the key is in use",
  failed: "no effect",
  read: "",
  undeclared: "refused: the target file does not declare it",
};

function callResult({ result, id, response, says = {} }: TracedCall): string {
  const effect = `${CALL_RESULTS[result]}${id !== undefined && result === "executed" ? ` (${cut(id)})` : ""}`;
  const fields = Object.entries(says).map(([name, value]) => `${name.replace(/^\//, "")}: ${cut(value)}`);
  const got = [response ?? "", fields.length > 0 ? `{${fields.join(", ")}}` : ""].filter(Boolean).join(" ");
  if (result === "executed" && response !== undefined && !response.startsWith("2"))
    return `${effect}, but the service gets ${got}`;
  return [got, effect].filter(Boolean).join(", ");
}

/** Two texts that are alike often differ at their ends. */
function cut(text: string, most = VALUE_CHARACTERS_MAX): string {
  if (text.length <= most) return text;
  return most > VALUE_CHARACTERS_MAX
    ? `${text.slice(0, most)}…`
    : `${text.slice(0, most / 2)}…${text.slice(-most / 2)}`;
}
