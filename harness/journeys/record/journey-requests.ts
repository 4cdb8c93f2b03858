/** Gives each recorded request a name that is stable across runs, and collects what the request changed. */

import { onceFor } from "../../core/once-for.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { isVolatileField } from "../../model/run/trace-ids.ts";
import type { Contract } from "../../model/target/contract.ts";
import { type JourneyFile, valueFor } from "../../model/target/journeys.ts";
import type { Responded } from "../../model/target/operation.ts";
import type { Scope } from "../../model/target/route-answer.ts";
import { plainAnswerOf, type RouteAnswer, scopeOf } from "../../model/target/route-answer.ts";
import type { FixedRequest } from "../play/route-requests.ts";
import type { RestorableTarget } from "../play/service/restorable-target.ts";
import type { Checkpoint } from "../play/state/checkpoint.ts";
import { amountFieldsOf } from "./amount-fields.ts";
import { idFieldsOf } from "./id-fields.ts";
import { type OnceEvidence, onceEvidenceOf } from "./once-evidence.ts";
import type { Exchanged, RecordedTest } from "./record-test.ts";
import { type RouteNames, withNames } from "./request-names.ts";
import type { TaskEvidence } from "./task-evidence.ts";

/** Replaces a response that was not recorded. Replays are then classified against a plain 200. */
const NO_RESPONSE: Responded = { kind: "responded", status: 200, headers: {}, body: { text: "", bytes: 0 } };

export interface JourneyRequest extends FixedRequest, Exchanged, OnceEvidence, TaskEvidence, RouteNames {
  readonly answer: RouteAnswer | undefined;
  /** What the answer says beyond `once`. */
  readonly scope?: Scope | undefined;
  /** Who sends the request, if the target file says so. */
  readonly sender?: NonNullable<JourneyFile["sentBy"]>[string];
  /** The checkpoint before the next request. */
  readonly after: Checkpoint;
  /** What the request and its background work changed in the stores. */
  readonly changes: readonly StateChange[];
  /** A fingerprint that is equal for requests with the same route, status, kinds of writes, and broken rules. */
  readonly shape: string;
  /**
   * Only for a timed job: how to reach the state in which it has work.
   * Send the recorded `request`, then the routes in `steps`, and let the time in `words` pass, such as "an hour".
   */
  readonly dueAfter?: { readonly request: string; readonly steps: readonly string[]; readonly words: string };
  /** The secrets with which `sign` signs. */
  readonly signingSecrets?: readonly string[];
}

export function requestsOf(
  { exchanges, end }: RecordedTest,
  journey: JourneyFile,
  target: RestorableTarget,
  prefix: string,
  contract?: Contract,
): readonly JourneyRequest[] {
  const counts = new Map<string, number>();
  return withNames(exchanges, journey).map(({ withItem, ...one }, index) => {
    const { route, givenAnswer: answer } = one;
    const next = exchanges[index + 1];
    const count = (counts.get(route) ?? 0) + 1;
    counts.set(route, count);
    const evidence = onceEvidenceOf(one, route, contract);
    const all = target.state.changes(one.before, one.settled);
    const changes = all.filter((change) => !target.noise.isEqual([change], []));
    const response = one.outcome?.kind === "responded" ? one.outcome : NO_RESPONSE;
    return withEvidence(
      {
        ...one,
        ...evidence,
        name: `${prefix}${route}${count > 1 ? ` #${count}` : ""}`,
        answer: plainAnswerOf(answer) ?? (answer && !evidence.onceBy ? "allowed" : undefined),
        scope: scopeOf(answer),
        response,
        ...(isPage({ ...one, response }) && { isPage: true }),
        after: one.inSuite?.sequence === next?.inSuite?.sequence ? (next?.before ?? end) : one.settled,
        changes,
        shape: JSON.stringify([withItem, response.status, one.way, writesIn(changes), ...(one.breaks ?? [])]),
      },
      journey,
    );
  });
}

export function writesIn(changes: readonly StateChange[]): readonly string[] {
  return [...new Set(changes.map(({ kind, place, was = {} }) => `${kind} ${place} ${Object.keys(was)}`))].sort();
}

/**
 * Lists the recorded requests as the trials of one route see them: without the runs of timed jobs.
 * If `request` is itself such a run, it is inserted after the request that gave the job its work.
 */
export function recordingFor(request: JourneyRequest, all: readonly JourneyRequest[]): readonly JourneyRequest[] {
  const sent = withoutJobs(all);
  const at = sent.findIndex(({ name }) => name === request.dueAfter?.request);
  return at < 0 ? sent : sent.toSpliced(at + 1, 0, request);
}

export const withoutJobs = onceFor((all: readonly JourneyRequest[]) =>
  all.some(({ job }) => job) ? all.filter(({ job }) => !job) : all,
);

/** Completes a request whose key or promise has just become known. The owner's answer overrides that promise. */
export function withEvidence(one: JourneyRequest, { volatile = [], sentBy }: JourneyFile): JourneyRequest {
  const { answer, request, response, changes } = one;
  const sender = valueFor(one.route, sentBy);
  const onceBy =
    answer === "allowed" ? undefined : (promiseOf(one, sender) ?? (answer === "once" ? "owner" : undefined));
  const hasKey = onceBy === "header" || onceBy === "field";
  const isSteady = (field: string): boolean => !isVolatileField(field, volatile);
  return {
    ...one,
    onceBy,
    ...(sender && { sender, isScheduled: sender === "scheduler" }),
    volatile,
    amountFields: hasKey ? amountFieldsOf(request, response, changes).filter(isSteady) : [],
    idFields: hasKey ? idFieldsOf(response.body.text, one.before, one.settled).filter(isSteady) : [],
    shape: `${one.shape} ${onceBy}`,
  };
}

function promiseOf(
  { onceBy, key, request }: JourneyRequest,
  sender: JourneyRequest["sender"],
): JourneyRequest["onceBy"] {
  if (sender === "provider") return "event";
  if (sender === undefined || onceBy !== "event") return onceBy;
  if (key === undefined) return undefined;
  return Object.values(request.headers).includes(key) ? "header" : "field";
}

export function isPage({ request, response }: Pick<JourneyRequest, "request" | "response">): boolean {
  return request.method === "GET" && response.status === 200 && /html/.test(response.headers["content-type"] ?? "");
}
