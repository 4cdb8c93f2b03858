/** Observes the response to a retry after the first request has completed. */
import { type Contract, matchesAny, type Statuses } from "../../../model/target/contract.ts";
import type { Exchange } from "../client.ts";
import { alreadyDoneAdvice } from "./already-done.ts";
import type { Observation, Trial } from "./observation.ts";

const REPEATED_HEADERS = ["content-type", "location"];
const MARKER = /replay|idempot|repeat|duplicate|cached?$/i;

/** `invalid` is an invalid request with its response. It is used to tell a refused retry from a validation error. */
export function ofReplay(
  { client, first, identity }: Trial,
  retry: Exchange,
  invalid?: Exchange,
): readonly Observation[] {
  const [before, after] = [first.answer, retry.answer];
  if (!identity.isSame(first, retry)) {
    const seen = `a retry ${retry.isSuccess ? "got a different response than the first request" : `got ${retry.shown}`}, which a run reports`;
    const actual = "a retry does not get the first response";
    if (!retry.isRefusal) return [{ promise: "replay.body", seen, actual }];
    const advice = alreadyDoneAdvice(after, client.operation.invalidStatus, invalid?.answer);
    return [{ promise: "replay.body", seen: `${seen}. ${advice}`, actual }];
  }
  const isRepeated = (name: string): boolean =>
    before.headers[name.toLowerCase()] === after.headers[name.toLowerCase()];
  const present = REPEATED_HEADERS.filter((name) => name in before.headers);
  const repeated = present.filter(isRepeated);
  const isVerbatim = before.body.text === after.body.text;
  return [
    {
      promise: "replay.body",
      value: isVerbatim ? "verbatim" : "current-state",
      seen: `a retry got ${isVerbatim ? "the same bytes" : "the same operation with different bytes"}`,
      fits: (claimed) => isVerbatim || claimed === "current-state",
    },
    {
      promise: "replay.statuses",
      value: after.status === before.status ? [] : [after.status],
      seen: `the first request got ${before.status}, and its retry ${after.status}`,
      fits: (claimed) => after.status === before.status || matchesAny(claimed as Statuses, after),
    },
    {
      promise: "replay.headers",
      value: repeated,
      seen: `a retry repeated ${repeated.join(" and ") || "no header"}`,
      fits: (claimed) => (claimed as readonly string[]).every(isRepeated),
      ...(!isRepeated("location") && {
        actual: repeated,
        seen: "a retry lost the location, which a run reports",
      }),
    },
    ofMarker(first, retry),
  ];
}

function ofMarker({ answer: first }: Exchange, { answer: retry }: Exchange): Observation {
  // Accepts only a constant value. A time or an id would differ between replays.
  const [header, value] =
    Object.entries(retry.headers).find(
      ([name, text]) => MARKER.test(name) && first.headers[name] !== text && /^([a-z_-]+|1)$/i.test(text),
    ) ?? [];
  return {
    promise: "replay.marker",
    value: header === undefined ? null : { header, value },
    seen: header === undefined ? "no header said that it is a replay" : "only the retry had it",
    fits: (claimed) => {
      const marker = claimed as Contract["replay"]["marker"];
      return marker === null || retry.headers[marker.header.toLowerCase()] === marker.value;
    },
  };
}
