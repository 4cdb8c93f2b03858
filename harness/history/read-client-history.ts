/** Builds the history of a client test from its recorded events, so that it can be judged. */
import type { ClientEvent, ClientHistory, ClientRequest, Round } from "../model/client/client-history.ts";

type Draft = { -readonly [Name in keyof Round]: Round[Name] } & { requests: ClientRequest[] };

const CUT = "the history ends before the run does";

/** `events` are the events after the run's description. An undefined entry represents a damaged line. */
export function readClientHistory(run: ClientHistory["run"], events: Iterable<ClientEvent | undefined>): ClientHistory {
  const rounds: Draft[] = [];
  let reason: string | null = CUT;
  let lastAt = 0;
  let isDamaged = false;
  let hasGaps = false;
  for (const event of events) {
    hasGaps ||= isDamaged;
    isDamaged = event === undefined;
    if (event === undefined) continue;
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
  return { run, rounds, durationMs: lastAt / 1000, reasons, hasGaps };
}
