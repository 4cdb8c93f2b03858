/** Reads the history of a client back for the judge. */
import { statSync } from "node:fs";
import { Failure } from "../core/fail.ts";
import { parseJson } from "../core/json.ts";
import type { ClientEvent, ClientHistory, ClientRequest, Round } from "../model/client/client-history.ts";
import { linesOf, textOf } from "./lines.ts";

type Draft = { -readonly [Name in keyof Round]: Round[Name] } & { requests: ClientRequest[] };

const CUT = "the history ends before the run does";

/** Null: the file is something else, such as the history of a target. A pipe is left unread. */
export function readClientHistory(path: string): ClientHistory | null {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return null;
  const events = eventsIn(path);
  try {
    const { value: first } = events.next();
    if (first?.type !== "client-run") return null;
    if (first.format === 1) return { run: first.run, ...arranged(events) };
    const advice = "check it with the version of idemproof that wrote it";
    throw new Failure("usage", `${path}: found a history of format ${first.format}, expected format 1: ${advice}`);
  } finally {
    events.return(undefined);
  }
}

/** A damaged line gives undefined. */
function* eventsIn(path: string): Generator<ClientEvent | undefined, undefined> {
  for (const line of linesOf(path)) {
    const text = textOf(line).trim();
    if (text !== "") yield parseJson(text) as ClientEvent | undefined;
  }
  return undefined;
}

function arranged(events: Iterable<ClientEvent | undefined>): Omit<ClientHistory, "run"> {
  const rounds: Draft[] = [];
  let reason: string | null = CUT;
  let lastAt = 0;
  let isDamaged = false;
  let hasGaps = false;
  for (const event of events) {
    hasGaps ||= isDamaged;
    isDamaged = typeof event?.at !== "number";
    if (event === undefined || isDamaged) continue;
    lastAt = event.at;
    const round = rounds.at(-1);
    if (event.type === "client-run-ended") reason = event.reason;
    if (event.type === "request") round?.requests.push(event.request);
    if (event.type === "round") {
      rounds.push({ scenario: event.scenario, startedAt: lastAt, endedAt: lastAt, requests: [], end: null });
    }
    if (event.type === "round-ended" && round !== undefined) {
      hasGaps ||= event.requests !== round.requests.length;
      round.end = event.end;
      round.endedAt = lastAt;
    }
  }
  for (const { requests } of rounds) requests.sort((one, other) => one.arrivedAt - other.arrivedAt);
  const reasons = [
    ...(reason === null ? [] : [reason]),
    ...(hasGaps ? ["lines of the history are damaged or missing"] : []),
  ];
  return { rounds, durationMs: lastAt / 1000, reasons, hasGaps };
}
