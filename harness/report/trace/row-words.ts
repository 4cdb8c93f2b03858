/** Formats one row of a trace. */

import { counted } from "../../core/counted.ts";
import { spanText } from "../../core/span-text.ts";
import { bodyFields } from "../../model/client/request-fields.ts";
import type { Recorded } from "../../model/run/history.ts";
import { plainRequests } from "../../model/run/key-use.ts";
import { movesMoney, type OutboundResult } from "../../model/run/outbound.ts";
import type { TracedCall, TracedStatement } from "../../model/run/trace.ts";
import { RESPONSE } from "../../model/run/wrong-place.ts";
import { gistOf, isCommand } from "../../model/target/command.ts";
import { describe, type IndeterminateReason } from "../../model/target/operation.ts";
import { faultWords, workerIn } from "../failures/fault-words.ts";
import { addedHeaders } from "../failures/request-difference.ts";
import type { TraceRow } from "../reported-trace.ts";
import type { Case } from "./case.ts";
import type { Cast } from "./labels.ts";
import { type Deed, type Entry, isFunction, rowsOf } from "./timeline.ts";

const BODY_CHARACTERS_MAX = 100;
/** A body up to this length is printed again, because it is more informative than "the same body". */
const SHORT_BODY_CHARACTERS = 20;
const VALUE_CHARACTERS_MAX = 60;
/** How many trailing characters of a key to show. Keys are random, so that is enough to tell them apart. */
const TRIAL_KEY_CHARACTERS = 12;
const FIELDS_MAX = 3;
const MAKERS_MAX = 2;

/** `shown` lists the requests that appear in the trace. */
export function rowOf(entry: Entry, cast: Case, shown: readonly Recorded[]): TraceRow {
  switch (entry.type) {
    case "request":
      return { kind: "request", by: cast.labelOf(entry.request), ...requestWords(entry.request, cast, shown) };
    case "response":
      return { kind: "response", by: cast.labelOf(entry.request), ...responseWords(entry.request, cast, shown) };
    case "fault": {
      const steps = cast.deeds.map(({ step }) => step).filter(({ endedAt }) => (endedAt ?? 0) >= entry.fault.from);
      return { kind: "fault", by: "", text: faultWords(entry.fault, steps, workerIn(cast.history)) };
    }
    case "ageing":
      return { kind: "fault", by: "time", text: ageingWords(entry.ms) };
    case "healed":
      return { kind: "fault", by: "", text: "the fault ends" };
    case "missing": {
      const { step } = entry.deed;
      return {
        kind: "missing",
        by: "",
        text: step.type === "call" ? callWords(step) : stepWords(entry.deed, cast).text,
      };
    }
    case "deed":
      return {
        by: makerWords(entry.deed, cast),
        ...stepWords(entry.deed, cast),
        ...subjectWords(entry.deed, cast, shown),
        ...(entry.deed.step.source && { source: [...entry.deed.step.source] }),
      };
  }
}

export function ageingWords(ms: number): string {
  return `Idemproof makes the stored times ${spanText(ms)} older, so that leases and delays run out`;
}

function requestWords(
  request: Recorded,
  { history, labelOf, violation: { action, route } }: Case,
  shown: readonly Recorded[],
): Pick<TraceRow, "text" | "result" | "notes"> {
  const { attempt } = request;
  if (isCommand(attempt.request)) return { text: `run ${attempt.request.path}` };
  const before = shown.slice(0, shown.indexOf(request));
  // Do not compare keyless requests to different routes, because they are unrelated.
  const isOtherRoute = (one: Recorded) => route && attempt.key === null && !isSameTarget(one, request);
  const twins = before.filter((one) => one.attempt.key === attempt.key && !isOtherRoute(one));
  const twin = twins.find((one) => one.attempt.request.body === attempt.request.body) ?? twins[0];
  const varies = (of: (one: Recorded) => unknown): boolean => new Set(shown.map(of)).size > 1;
  const keyCharacters = route ? TRIAL_KEY_CHARACTERS : VALUE_CHARACTERS_MAX;
  const key =
    attempt.key === null
      ? "no key"
      : twin
        ? `the key of ${labelOf(twin)}`
        : `key ${JSON.stringify(cut(attempt.key, keyCharacters))}`;
  const member = memberOf(request);
  // The row has the method and the path already.
  const name = plainRequests(member ?? "").replace(/^[A-Z]+ \/\S* ?/, "");
  const needsNoKey = action || history.run.endpoints[attempt.endpoint]?.keylessContract || (route && !attempt.key);
  const facts = [
    ...(name === "" ? [] : [name]),
    ...(needsNoKey ? [] : [key]),
    ...((member === null || action) && varies((one) => one.attempt.caller) ? [`from ${attempt.caller}`] : []),
    ...(varies((one) => one.attempt.credential) && attempt.credential !== undefined ? ["with another credential"] : []),
    ...(attempt.payload.kind === "invalid" ? ["invalid"] : []),
    ...(attempt.payload.kind === "compensated" ? ["fails by design"] : []),
    ...(attempt.condition === null ? [] : [attempt.condition === "slow" ? "set to be slow" : "set to fail"]),
    `to replica ${attempt.replica}`,
  ];
  const added = twin
    ? addedHeaders(twin.attempt.request, attempt.request).map((name) => `with the header ${name}`)
    : [];
  const changed = twin ? bodyChanges(twin.attempt.request.body, attempt.request.body, labelOf(twin)) : [];
  const notes = [...changed, ...added.slice(0, FIELDS_MAX)];
  return {
    text: `${attempt.request.method === "PUBLISH" ? "a message in the queue" : attempt.request.method} ${attempt.request.path}`,
    result: facts.join(", "),
    ...(notes.length > 0 && { notes }),
  };
}

/**
 * The request's name within its group, or null if it has no group. The name is shown because related messages may share
 * a path.
 */
function memberOf({ attempt: { operation, fingerprint, reference } }: Recorded): string | null {
  const member = fingerprint.slice(reference.length + 1);
  return operation.split("/").length > 2 && operation.endsWith(`/${member}`) ? member : null;
}

const NO_RESPONSE: Readonly<Record<IndeterminateReason, string>> = {
  aborted: "the client hangs up",
  timeout: "the client gives up waiting",
  reset: "the connection is reset",
  closed: "the connection is closed",
  truncated: "the response is cut off",
  malformed: "what came is not HTTP",
  oversized: "the response is too long to read",
  killed: "the command is killed",
  open: "still open at the end",
};

function responseWords(
  request: Recorded,
  { labelOf, violation: { route } }: Case,
  shown: readonly Recorded[],
): Pick<TraceRow, "text" | "result" | "notes"> {
  const { outcome, attempt, completedAt } = request;
  if (isCommand(attempt.request)) {
    const gist = outcome.kind === "responded" ? gistOf(outcome.body.text) : "";
    const hasEnded = outcome.kind === "responded" && outcome.exitCode === 0;
    return {
      text: hasEnded ? "done" : describe(outcome),
      ...(gist && { result: `(${cut(gist, BODY_CHARACTERS_MAX)})` }),
    };
  }
  // Omit the status for a queue message. A consumer sends none, and the recorded status only encodes how it handled the
  // message.
  if (attempt.request.method === "PUBLISH" && outcome.kind !== "refused")
    return { text: outcome.kind === "responded" ? outcome.body.text : "not acknowledged" };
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
  if (same !== undefined && body.text.length > SHORT_BODY_CHARACTERS)
    return { text: String(status), result: `the same body as ${labelOf(same.one)}` };
  const twin = earlier.find(
    ({ one }) => one.attempt.key === attempt.key && (attempt.key !== null || isSameTarget(one, request)),
  );
  // If the stored data is wrong, do not compare the bodies. They mostly differ in ids and times, which is noise.
  const isCompared = twin && body.text.length > BODY_CHARACTERS_MAX && (!route || route.places.includes(RESPONSE));
  const notes = isCompared ? bodyChanges(twin.body.text, body.text, labelOf(twin.one)) : [];
  const result = cut(body.text.slice(0, 4 * BODY_CHARACTERS_MAX).replace(/\s*\n\s*/g, " "), BODY_CHARACTERS_MAX);
  return { text: String(status), result, ...(notes.length > 0 && { notes }) };
}

function isSameTarget({ attempt: { request: one } }: Recorded, { attempt: { request: other } }: Recorded): boolean {
  return one.method === other.method && one.path === other.path;
}

function bodyChanges(before: string, after: string, label: string): string[] {
  if (before === after) return [];
  const [old, fresh] = [bodyFields(before, ""), bodyFields(after, "")];
  const names = [...new Set([...old.keys(), ...fresh.keys()])].filter((name) => old.get(name) !== fresh.get(name));
  if (names.length === 0 || names.includes(""))
    return [`its body differs from that of ${label}: ${cut(after, BODY_CHARACTERS_MAX)}`];
  const shown = (json = "(none)"): string => cut(json.replace(/^"(.*\D.*)"$/s, "$1"));
  return names
    .slice(0, FIELDS_MAX)
    .map((name) => `${cut(name.slice(1))}: ${shown(fresh.get(name))}, where ${label} has ${shown(old.get(name))}`);
}

function makerWords({ step, makers }: Deed, { labelOf, letterOf }: Cast): string {
  if (makers.length > MAKERS_MAX) return [...new Set(makers.map(letterOf))].map((letter) => `${letter}?`).join(" or ");
  if (makers.length > 0) return makers.map(labelOf).join(" or ");
  return step.worker ?? (step.replica === undefined ? "" : `replica ${step.replica}`);
}

/** Names the operation that a background step belongs to, if the trace has several operations. */
function subjectWords({ step, makers }: Deed, { letterOf }: Cast, shown: readonly Recorded[]): Pick<TraceRow, "about"> {
  const named = new Set(shown.filter(({ attempt }) => step.names.includes(attempt.id)).map(letterOf));
  const isTelling = makers.length === 0 && named.size > 0 && named.size < new Set(shown.map(letterOf)).size;
  return isTelling ? { about: [...named].join(" and ") } : {};
}

function stepWords({ step, makers }: Deed, { violation }: Case): Pick<TraceRow, "kind" | "text" | "result"> {
  if (step.type === "call") {
    const key = callKeyWords(step, violation.action !== undefined);
    const result = callResult(step);
    return { kind: "call", text: callWords(step) + key, ...(result !== "" && { result }) };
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

function callWords({ dependency, route }: TracedCall): string {
  return route === "DATA" ? `mail via ${dependency}` : `call to ${dependency}: ${route}`;
}

/**
 * Describes a call's idempotency key. For keyless requests it is called "provider key", and its absence is mentioned
 * only if the call moves money.
 */
function callKeyWords({ key, undeclaredKey, hasIgnoredKey, noun }: TracedCall, isKeyless: boolean): string {
  const name = isKeyless ? "provider key" : "key";
  if (key !== null) return `, ${name} ${JSON.stringify(cut(key))}`;
  if (hasIgnoredKey) return ", key ignored by the provider";
  if (undeclaredKey !== undefined) return ", key not declared in the target file";
  return noun === null || (isKeyless && !movesMoney({ noun })) ? "" : `, no ${name}`;
}

function statementResult(step: TracedStatement): string {
  const { result, kind, endedAt, hasWaited } = step;
  if (endedAt === null) return "no result";
  if (kind === "commit" && result === "ROLLBACK") return "rolled back";
  if (result === "null") return /^set (?!.* get$)/i.test(step.text) ? "not set" : "no value";
  // Omit the row count of a lock function, which returns one row even if it did not get the lock.
  if (/^select \w*lock\w*\(/.test(step.text) && !step.hasFailed) return hasWaited ? "waits for the lock" : "";
  const hasRows = (kind === "read" || kind === "write") && !isFunction(step);
  const isSilent = !hasRows && !step.hasFailed && step.writes.length === 0;
  const rows = /^(empty|0)$/.test(result) ? null : rowsOf(step);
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

function callResult({ route, result, id, response: status, says = {} }: TracedCall): string {
  // Hide the status of a mail. The mock records HTTP statuses, which a mail server does not send.
  const isMail = !route.includes("/") && /^\d+$/.test(status ?? "");
  const response = isMail ? (status?.startsWith("2") ? undefined : "an error") : status;
  const effect = `${CALL_RESULTS[result]}${id !== undefined && result === "executed" ? ` (${cut(id)})` : ""}`;
  // For a successful call, show only the status fields of the response.
  const isPlain = result === "executed" && response?.startsWith("2");
  const told = Object.entries(says).filter(([name]) => !isPlain || /(status|state)$/i.test(name));
  const fields = told.map(([name, value]) => `${name.replace(/^\//, "")}: ${cut(value)}`);
  const got = [response ?? "", fields.length > 0 ? `{${fields.join(", ")}}` : ""].filter(Boolean).join(" ");
  if (result === "executed" && response !== undefined && !response.startsWith("2"))
    return `${effect}, but the service gets ${got}`;
  return [got, effect].filter(Boolean).join(", ");
}

/** Shortens a text. A value keeps its start and its end, because similar values often differ at the end. */
function cut(text: string, most = VALUE_CHARACTERS_MAX): string {
  if (text.length <= most) return text;
  return most > VALUE_CHARACTERS_MAX
    ? `${text.slice(0, most)}…`
    : `${text.slice(0, most / 2)}…${text.slice(-most / 2)}`;
}
