/** Says how a baseline differs from its recording, and what probably causes that. */

import { bodyFields } from "../../../model/client/request-fields.ts";
import type { StateDifference } from "../../../model/run/state-changes.ts";
import { differenceInWords } from "../../../model/run/state-changes.ts";
import { describe, excerpt, type Outcome, type Responded } from "../../../model/target/operation.ts";
import { redactedOutcome } from "../../../model/target/secrets.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import type { Play } from "../play.ts";
import type { FixedRequest } from "../route-requests.ts";
import { expiredTokenIn } from "./expired-token.ts";
import { isSlight } from "./noise.ts";

/** The most differences to list in the message about a replay that does not match. */
const NAMED_MAX = 2;

/** `cause` is used unless the request has an expired token. */
export function refusalInWords(play: Play, { request, response }: FixedRequest, cause: string): string {
  const [outcome] = play.outcomes;
  const expired = expiredTokenIn(request);
  const [actual = "", expected = ""] = outcome ? detailsOf(play, outcome, response) : [];
  return `a baseline got ${outcome && describe(outcome)}${actual}, and the recording got ${describe(response)}${expected}${expired ? `: ${expired}` : `. ${cause}`}`;
}

export function changesInWords(what: string, differences: readonly StateDifference[], cause: string): string {
  const worstFirst = differences.toSorted((one, other) => Number(isSlight(one)) - Number(isSlight(other)));
  const words = [...new Set(worstFirst.map(differenceInWords))].slice(0, NAMED_MAX);
  return `a baseline differs from ${what}: ${words.join(", and ")}. ${cause}`;
}

/** The stores are equal in both plays, so the first step that differs follows from something else. */
export function likelyCause(recorded: readonly ObservedStep[], played: readonly ObservedStep[]): string {
  const own = (steps: readonly ObservedStep[]) => steps.filter(({ at }) => !at.isLate).map(({ at }) => at);
  const [expected, actual] = [own(recorded), own(played)];
  const first = expected.find(({ kind, place }, at) => actual[at]?.kind !== kind || actual[at].place !== place);
  const isRead = first?.kind === "read" && actual.length > expected.indexOf(first);
  if (isRead) return `It first leaves out a read of ${first.place}, so the service probably caches that in memory`;
  const step = first ? `It first leaves out the ${first.kind} of ${first.place}. ` : "";
  return `${step}The service probably depends on its memory, on the time, or on a store that the run does not restore`;
}

/** The first difference of two responses, with a remark in brackets for each, and without secrets or personal data. */
export function detailsOf({ setting }: Play, actual: Outcome, recorded: Responded): readonly string[] {
  const { secrets, target } = setting.service;
  const [ours, theirs] = [actual, recorded].map((one) => redactedOutcome(one, secrets, target.file.redact));
  if (ours?.kind !== "responded" || theirs?.kind !== "responded") return [];
  return firstDifference(ours, theirs).map((text) => text && ` (${excerpt(text.replace(/\s+/g, " "))})`);
}

/** With equal statuses, this gives the redirect or the first new field, and what the recording has in its place. */
export function firstDifference(actual: Responded, recorded: Responded): readonly string[] {
  if (actual.status !== recorded.status) return [actual.body.text];
  const locations = [actual, recorded].map(({ headers }) => `to ${headers["location"]}`);
  if (locations[0] !== locations[1]) return locations;
  const usual = bodyFields(recorded.body.text, "");
  const fields = [...bodyFields(actual.body.text, "")].filter(([name, value]) => name && usual.get(name) !== value);
  const [name, value] = fields.find(([one]) => !usual.has(one)) ?? fields[0] ?? [];
  return name
    ? [`${name} is ${value}`, usual.has(name) ? `it is ${usual.get(name)}` : "without that field"]
    : [actual.body.text];
}
