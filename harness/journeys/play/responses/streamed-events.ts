/** A stream sends its status before its work is done, so only its events can report an error. */

import { isMap, parseJson } from "../../../core/json.ts";
import { tailOf } from "../../../http/burst/response-reader.ts";
import type { Responded } from "../../../model/target/operation.ts";

const STREAM_TYPE = /event-stream|nd-?json|json-?(l|seq)|stream\+json|json-stream/i;
/** Matches the names of error events, such as `error`, `response.failed`, `RUN_ERROR`, or `[ERROR]`. */
const ERROR_NAME = /(^|[^a-z])(err(or)?|fail(ed|ure)?|exception|fatal)([^a-z]|$)|[a-z](Error|Failed)$/i;
const ERROR_FIELD = /^(err|errors?|error_?(message|msg|code|text)|exception)$/i;
const NAME_FIELDS = ["type", "event", "kind", "status"];

interface StreamedEvent {
  readonly name: string | undefined;
  readonly isError: boolean;
}

/** A stream may report an error of one item and go on, so only more errors than in the recording count. */
export function hasErrorEvent(response: Responded, recorded: Responded): boolean {
  const countIn = (one: Responded): number => eventsIn(one).filter(({ isError }) => isError).length;
  return countIn(response) > countIn(recorded);
}

/** Whether a streamed response lacks the final event of the recorded stream. */
export function endsEarly(response: Responded, recorded: Responded): boolean {
  const last = eventsIn(recorded).findLast(({ name }) => name !== undefined)?.name;
  const events = eventsIn(response);
  return last !== undefined && events.length > 0 && events.every(({ name }) => name !== last);
}

/** Parses the events of a streamed response, even if its content type is plain text or JSON. Truncated lines are skipped. */
function eventsIn({ headers, body }: Responded): readonly StreamedEvent[] {
  const lines = `${body.text}\n${tailOf(body)}`.split(/[\r\n]+/).filter((line) => line !== "");
  const [first = ""] = lines;
  const isStream =
    STREAM_TYPE.test(headers["content-type"] ?? "") ||
    (lines.length > 1 && (/^(event:|data:|\w:["{[])/.test(first) || isMap(parseJson(first))));
  return isStream ? lines.flatMap((line) => eventOf(line) ?? []) : [];
}

/** A line of server-sent events, of NDJSON, or of the data stream of Vercel's AI SDK, where `3:` is an error. */
function eventOf(line: string): StreamedEvent | undefined {
  const name = /^event:\s*(.*\S)/.exec(line)?.[1] ?? /^data:\s*(\[[A-Z_]+\])/.exec(line)?.[1];
  if (name !== undefined) return { name, isError: ERROR_NAME.test(name) };
  if (line.startsWith('3:"')) return { name: undefined, isError: true };
  const data = parseJson(line.replace(/^(data:|\p{Cc})/u, ""));
  if (!isMap(data)) return undefined;
  const names = NAME_FIELDS.map((field) => data[field]).filter((value) => typeof value === "string");
  const hasError = Object.entries(data).some(([field, value]) => ERROR_FIELD.test(field) && isFilled(value));
  return { name: names[0], isError: hasError || names.some((one) => ERROR_NAME.test(one)) };
}

function isFilled(value: unknown): boolean {
  return typeof value === "object" ? Object.keys(value ?? {}).length > 0 : Boolean(value);
}
