/** The data that the history stores about one route of a journey, and about the result of each of its trials. */

import type { Source } from "../../core/source-line.ts";
import { type RepeatEffect, SAME_STATUS, type SavedRepeat } from "../target/journeys.ts";
import type { RouteAnswer, Scope } from "../target/route-answer.ts";
import type { EffectBound } from "./effect-bound.ts";
import type { FlowEnd } from "./flows.ts";
import type { RouteKey } from "./key-checks.ts";
import type { KeyLife } from "./key-life.ts";
import type { ObjectStates } from "./object-states.ts";
import type { BrokenRule } from "./owner-rules.ts";
import type { PlainStep } from "./plain-steps.ts";
import type { PairResult } from "./rivals.ts";
import type { RoleEvidence } from "./role-evidence.ts";
import type { RouteIdentity } from "./route-identity.ts";
import type { BypassedPolicies } from "./row-policies.ts";
import type { CellGap, SituationId } from "./scorecard.ts";
import type { StateChange, Varying } from "./state-changes.ts";
import type { TrialIdentity } from "./trial-identity.ts";
import type { UnrecordedFact } from "./unrecorded.ts";

/**
 * Why a request must take effect only once:
 * - `header`, `field`: it has an idempotency key there.
 * - `event`: it delivers an event.
 * - `owner`: the user says so in the target file.
 * - `provider`: a duplicate sends the same key to a provider.
 */
export type OnceBy = "header" | "field" | "event" | "owner" | "provider";

export interface MemberFacts {
  readonly route: string;
  /** Set for a copy of a recorded request that keeps the idempotency key: the field whose value was changed. */
  readonly otherField?: string | undefined;
  /** The request is a rival that overwrites a row with other values than the recorded one. */
  readonly hasOtherValues?: true | undefined;
  /** The request only views an HTML page. */
  readonly isPage?: true | undefined;
}

/** A route that got no trial, and why. */
export interface RouteGap {
  readonly route: string;
  readonly reason: string;
  /** The only cause is that the snapshot no longer fits the test. */
  readonly isOfSnapshot?: true;
}

export interface SuiteGap extends RouteGap {
  /** The real service accepts the request, and writes nothing for it. So there is nothing to test. */
  readonly writesNothing?: true;
}

export interface RouteFacts {
  readonly journey: string;
  /**
   * The route, such as `POST /orders/:id/ship`.
   * Each different use of it is tested separately, under a name such as `POST /orders #2`.
   */
  readonly route: string;
  /** A second name by which the user's files may list the route, such as `POST /json` for `POST /json save`. */
  readonly alias?: string;
  /** What the history lacks about this route. Read it with `isRecorded`. */
  readonly notRecorded?: readonly UnrecordedFact[];
  /** A second user of this route was sent with a copy of the first user's session. */
  readonly hasCopiedSessions?: true;
  /** For each request name: why that request must take effect only once. The recorded request has the group's own name. */
  readonly onceBy: Readonly<Record<string, OnceBy>>;
  /** The route and the changed field of each request, by name. */
  readonly requests: Readonly<Record<string, MemberFacts>>;
  /** The descriptions of the trials that never hit their breakpoint. */
  readonly missedTrials?: readonly string[];
  /** Why cells in this route's row of the scorecard lack trials. */
  readonly gaps: readonly CellGap[];
  /** The columns that the scorecard had during the run, so that adding a column does not change a stored verdict. */
  readonly situations: readonly SituationId[];
  /** The request seems to come from a scheduler, which sends it again even after a success. */
  readonly isScheduled?: true;
  /** The request has no input and no user, and writes about stored rows, as a scheduled task does. */
  readonly findsOwnWork?: true;
  /** Only its path makes the request look like an event, and its repeat runs again. */
  readonly isOnlyAtHook?: true;
  /** The key field is known to be an idempotency key, and not the id of an object. */
  readonly isPlainKey?: true;
  /** From the target file: the fields that may differ in a replay. */
  readonly volatile?: readonly string[];
  /** From the target file: further values that mark a row as a failed attempt. */
  readonly failedStates?: readonly string[];
  /** The request is a GET that returns HTML. */
  readonly isPage?: true;
  /** The request submits an HTML form with a token, so a double click sends the same token twice. */
  readonly hasFormToken?: true;
  /** The user's setting for this route in the target file: `once`, `allowed`, or `untested`. */
  readonly answer?: RouteAnswer;
  /**
   * The snapshot file marks the route as `accepted`: the user accepts that the service executes a repeated request
   * again. The report does not ask about that. The route is judged as if the target file had no setting for it.
   */
  readonly isAccepted?: true;
  /**
   * The target file's setting `differentRequest` for this route: whether the service may treat a request with a changed
   * field as a retry. `open` means that it is not set.
   */
  readonly differentRequest: "open" | "runs" | "refused" | "ignored";
  /**
   * Set if the target file says, for example, `once per :id`. The request must then take effect once for each `:id`.
   */
  readonly scope?: Scope;
  /**
   * What sending the request twice does, if it was tested.
   * `refused` includes a server error, which `repeatOf` tells apart. `firstStatus` is absent if not recorded.
   */
  readonly repeat?: { readonly effect: RepeatEffect; readonly status: number; readonly firstStatus?: number };
  /** Set on a regression: a duplicate now runs again, but the saved snapshot lists this safe behaviour. */
  readonly wasSafe?: SavedRepeat;
  /**
   * What the snapshot says about a repeat, if a repeat is still safe but has changed in a way that raises a question.
   * For example, it was refused and now succeeds.
   */
  readonly savedRepeat?: SavedRepeat;
  /** With `savedRepeat`: the route's line in the snapshot that accepts the change. */
  readonly acceptingLine?: string;
  /** The entry of the route's `obstacles` which says that the journey's snapshot file is missing. */
  readonly missingSnapshot?: string;
  /** The journey's snapshot file has no entry for what a duplicate of this request does. */
  readonly isUnsaved?: true;
  /** With `--against`: the route's undecided cells that do not pass on the merge base either. Never stored. */
  readonly oldCells?: readonly SituationId[];
  /** With `--against`: an obstacle that the base has too. It does not block, but prevents a `✓`. Never stored. */
  readonly oldObstacle?: string;
  /** The route calls a server that is no mock, and may write there. That does not block, but prevents a `✓`. */
  readonly hasUncountedEffects?: true;
  /** The routes of an in-process test suite that got no trial. Stored only with the journey's first route. */
  readonly suiteGaps?: readonly RouteGap[];
  /**
   * The routes with a test-suite request that could not be replayed, for the snapshot file. Stored only with the
   * suite's first route.
   */
  readonly notReplayed?: readonly RouteGap[];
  /** The routes in the snapshot or the target file that can no longer be tested. Stored only with the journey's first route. */
  readonly lostRoutes?: readonly RouteGap[];
  /** The journey's timed jobs that got no trials. Stored only with the journey's first route. */
  readonly untestedJobs?: readonly RouteGap[];
  /** For a timed job: the moment at which it found work to do, such as `an hour after POST /orders`. */
  readonly dueAfter?: string;
  /** The source location that a duplicate executes again. Set if the report asks the user whether that is intended. */
  readonly source?: Source;
  /** Only with `--against`, and if the trace has all steps of the request. */
  readonly plainSteps?: readonly PlainStep[];
  /** The test had to be recorded again with the ids that the database gives by default. `init` saves that. */
  readonly needsFixedIds?: true;
  readonly bypassedPolicies?: BypassedPolicies;
  /** Why the route was not tested, or not completely. */
  readonly notTested?: string;
  /** The route lacks some trials only because the run ended first. */
  readonly isUnfinished?: true;
  /** For an unfinished route: an estimate of the time that its remaining trials need. */
  readonly leftMs?: number;
  /** The nondeterministic tables and columns, which no trial of the route compares. */
  readonly varying: Varying;
  /** For each other route: the extra tables and columns to ignore when a trial also sends a request to that route. */
  readonly varyingWith?: Readonly<Record<string, Varying>>;
  /** The evidence on which tables are caches, locks, queues, or idempotency keys. */
  readonly evidence: RoleEvidence;
  /** The results of the contract checks. Set only for the route's first request with an idempotency key. */
  readonly key?: RouteKey;
  readonly keyLife?: KeyLife;
  /** Notes about behaviour that was observed, and that is allowed. */
  readonly remarks?: readonly string[];
  /** The fields that make up the result of the request, the id of its main object first. */
  readonly results: readonly ResultField[];
  /** The dependency routes that the target file lists as `optional` or `required`. */
  readonly callRules: Readonly<Record<"optional" | "required", readonly string[]>>;
  /** Which requests the service takes for the same operation. Absent if that was not measured. */
  readonly identity?: RouteIdentity;
  /** A field that is named like an idempotency key, although no experiment has shown that the service uses it. */
  readonly unusedKey?: string;
  /** A table in which a repeat without a key inserts its row again, and why that row seems to be unique. */
  readonly uniqueRow?: { readonly place: string; readonly because: string };
  /** False if the request reads nothing and only inserts rows, so that no race can affect it. */
  readonly mayRace: boolean;
  /** The pairs that the cell `races` needs. A later entry replaces an `open` one. Absent if they were not listed. */
  readonly pairs?: readonly PairResult[];
  /** The objects on which the request acts. Each of their routes has a copy, in which only its own steps are `failed` or `asked`. */
  readonly objects?: readonly ObjectStates[];
  /**
   * The object states that a search had found when the run ended early. The report draws them, but the snapshot file
   * does not save them.
   */
  readonly unfinishedObjects?: readonly ObjectStates[];
  /** The journey's snapshot file, if any, and the tables that it lists as logs. `logs` is absent if it has no such line. */
  readonly snapshot?: { readonly name: string; readonly logs?: readonly string[] };
  /** Open questions only produce warnings, because the target file sets `tables.undecided: warn`. */
  readonly acceptsQuestions?: true;
  /** The tables that the journey writes, and that none of its statements reads. */
  readonly unread: readonly string[];
  /** The tables and columns that the service writes for any request, even for one that it refuses. */
  readonly ofEachRequest?: readonly string[];
  /** The dependency routes that the handler calls before it touches any table that it changes. */
  readonly firstCalls: readonly string[];
  /** For each dependency route without idempotency keys: whether a fault may `repeat` or `lose` a call there. */
  readonly faultMay: Readonly<Record<string, "repeat" | "lose">>;
  /** The dependencies with `atMostOnce: false`, at which a fault may repeat even a confirmed call. */
  readonly repeatable?: readonly string[];
  /** For each dependency that has the setting `undoes`: its routes that undo a payment. */
  readonly undoingCalls?: Readonly<Record<string, readonly string[]>>;
  /** The SQL queues, without their schemas, in which each job of the request has visible work. */
  readonly queues?: readonly string[];
  /**
   * The dependency routes with neither `key` nor a preset in the target file, each with its `atMostOnce` setting.
   * `isGuessed`: the file has only the mock that `init` guessed.
   */
  readonly keylessCalls: Readonly<
    Record<string, { readonly atMostOnce?: boolean | undefined; readonly isGuessed?: boolean }>
  >;
}

export function repeatOf({ repeat }: Pick<RouteFacts, "repeat">): RouteFacts["repeat"] {
  const isError = repeat?.effect === "refused" && (repeat.status === 0 || repeat.status >= 500);
  return isError ? { ...repeat, effect: "server-error" } : repeat;
}

export function repeatToSave(facts: Pick<RouteFacts, "repeat">): SavedRepeat | undefined {
  const repeat = repeatOf(facts);
  return repeat?.effect === "same-response" && repeat.status === repeat.firstStatus ? SAME_STATUS : repeat?.effect;
}

/**
 * How a client interprets a response. `unknown` covers a server error, "still in progress", an ambiguous page, and a
 * missing response.
 */
export type Reading = "success" | "refusal" | "unknown";

export interface ReadResponse {
  readonly member: string;
  readonly reading: Reading;
  /** The HTTP status, or the status that an error inside a 200 stands for. 0 if there was no response. */
  readonly status: number;
  /** For an error inside a 2xx: the status that the service has sent. */
  readonly sentStatus?: number;
  /** Hashes of the ids in a successful response, by field. */
  readonly ids?: Readonly<Record<string, string>>;
  /** Hashes of the amounts in a successful response, by field. Set only for a request with an idempotency key. */
  readonly amounts?: Readonly<Record<string, string>>;
  /** How many responses of the trial had arrived when this request was sent. It and the fields below need `response-order`. */
  readonly follows?: number;
  readonly signal?: RefusalSignal;
  /** A hash of the body without its ids and numbers. */
  readonly wording?: string;
  /** A 5xx that does not ask the client to come back later: it is no 503, and has no `Retry-After`. */
  readonly isPlainError?: true;
  /** The response has no value in its body, and no `Location`. */
  readonly isEmpty?: true;
  /** The response has a success status, and shows an object that has failed, such as a declined payment. */
  readonly showsFailure?: true;
  /** The fields whose id should name a stored row, and names none. */
  readonly unstored?: readonly string[];
}

/**
 * What a 4xx tells a client.
 *
 * - `final`: the operation is refused, and a retry is useless.
 * - `key`: the response blames the key or a duplicate, and not the operation.
 * - `conflict`: it may mean "in progress" or "already done", as a plain 409 does.
 * - `wait`: it says that the work is in progress, and does not allow that it is done.
 */
export type RefusalSignal = "final" | "key" | "conflict" | "wait";

/** A response field that is a part of the operation's result, so that each retry must repeat it. */
export interface ResultField {
  readonly field: string;
  /** Set if the field is the generated id of a row that the request creates: the table of that row. */
  readonly idIn?: string;
}

export interface TrialEnd {
  /** The trial's stable name and family. Absent for a baseline, and if not recorded. */
  readonly identity?: TrialIdentity;
  /** The trial's column in the scorecard. Absent for a baseline. */
  readonly situation?: SituationId;
  /** The id of the scorecard entry (`Candidate`) that this trial tests. Default: the trial's `words`. */
  readonly candidate?: string;
  /** The starting state, for the `TrialId`. Unlike `story`, it never names a recording. */
  readonly start?: string;
  /** The responses in the order of their arrival. */
  readonly responses: readonly ReadResponse[];
  readonly changes: readonly StateChange[];
  /** The `rules` of the target file that the trial has broken. Absent if there are none, and for a baseline. */
  readonly brokenRules?: readonly BrokenRule[] | undefined;
  /**
   * The store in which the service still held a transaction open when the trial was over. `hasEndedTrial`: the service
   * had to be killed before the client could retry, so the state proves nothing.
   */
  readonly openTransaction?: { readonly store: string; readonly hasEndedTrial?: true };
  /** Copied from the plan: only `brokenRules` can fail the trial. */
  readonly isOfRules?: true;
  /** For a baseline: the changes before its background job began. A trial that reaches this state will run the same job. */
  readonly beforeJobs?: readonly StateChange[];
  /** The changes at the moment when the client got its error, before any retry. */
  readonly beforeRetry?: readonly StateChange[];
  /** The response to the final retry, which is sent only for a request that must take effect once. */
  readonly repeat?: ReadResponse;
  /** The responses to the final retries of the trial's other operations. */
  readonly otherRepeats?: readonly ReadResponse[];
  /** The successes that operations of this trial got before its checkpoint. */
  readonly earlier?: readonly ReadResponse[];
  /** The requests that a client retried for all of its patience, without a definite response. */
  readonly unresolved?: readonly string[];
  /** The changes that stayed after a final refusal, at which a real client stops. The trial then retried anyway. */
  readonly afterRefusal?: readonly StateChange[];
  /** The service was still waiting for a slow provider when the trial released the response. */
  readonly hasOutwaitedProvider?: true;
  /**
   * The trial paused one request so that a second could overtake it. True if even the longest pause ended too early:
   * the second request had neither finished nor been seen to wait for the first.
   */
  readonly hasSlowRival?: true;
  /** A burst had two requests in flight at the same time, and both got a response. */
  readonly hasOverlapped?: true;
  /** The changes before the final retry. Set only if that retry changed more than an ordinary retry does. */
  readonly beforeRepeat?: readonly StateChange[];
  /** The trial let leases and locks expire while their owner was paused. */
  readonly hasExpired?: true;
  /** The dependency routes that a request had not yet called when it was paused while holding a lease. */
  readonly callsAfterPause?: readonly string[];
  /** The route of each call whose outcome the fault may have hidden from the service. Absent if that is not known. */
  readonly callsInDoubt?: readonly string[];
  /** Idemproof has put a job that stayed claimed back into its queue. */
  readonly hasRedelivered?: true;
  /** A job has stayed claimed under a lease, and no sweep was seen to free it. */
  readonly hasAbandonedJob?: true;
  /** The jobs in SQL queues have had their delays and their next runs. */
  readonly haveJobsEnded?: true;
  /**
   * The routes of the calls that a mock deduplicated by an idempotency key which the target file does not declare.
   * These calls count as no effect.
   */
  readonly mergedCalls?: readonly string[];
  /** For those routes of `mergedCalls` whose key is an event id in the body: its JSON pointer. */
  readonly mergedFields?: Readonly<Record<string, string>>;
  /** The routes of the repeated calls that a mock dropped on the guess that its provider honours keys. */
  readonly droppedCalls?: readonly string[];
  /** The routes of the calls that a provider rejected because their idempotency key had been used with another payload. */
  readonly mismatchedCalls?: readonly string[];
  /**
   * A call whose response the mock had to guess, so that the trial cannot be judged.
   * `line` is the setting that would define the response. `parameter`: the unknown ones that hid an object from a lookup.
   */
  readonly unknownCall?: { readonly site: string; readonly line: string; readonly parameter?: string };
  /**
   * Set if the provider declined the call. `changes` is the state before any retry. `isTold` is true if a response with
   * a success status reports the failure.
   */
  readonly decline?: { readonly changes: readonly StateChange[]; readonly isTold: boolean };
  /**
   * Set if the background job stopped retrying. `isTold` is true if the response to the client's retry reports the
   * failure.
   */
  readonly deadJob?: { readonly isTold: boolean };
  /** A retry repeated a provider call that was still in flight, without first asking for its status. */
  readonly hasBlindCall?: true;
  /** Copied from `HandlerFault.isStrict`: the target file promises a specific behaviour after this fault. */
  readonly isStrict?: true;
  /** A paused request lost its lease to another request, and got an injected error after that request had finished. */
  readonly hasLateFault?: true;
  /** Copied from the plan: the request sequences whose baselines the trial may match. */
  readonly expects?: readonly (readonly string[])[];
  /** Copied from the plan: judges the trial in place of a baseline. */
  readonly bound?: EffectBound;
  /** Set if the trial interleaved the requests of two customers. The judge then checks this result, and not `bound`. */
  readonly flows?: FlowEnd;
  /** For a trial with a bound: the service has made more lookups at providers than in its baseline. */
  readonly hasLookedUp?: true;
  /** The trial's breakpoint was in background work, after the response. */
  readonly isInJob?: true;
  /** When the paused first request was resumed, in microseconds. */
  readonly heldUntil?: number;
  /** How far the trial's stored timestamps were backdated, so that leases and delays expire. */
  readonly agedMs?: number;
  /** Each backdating of the stored timestamps: when it happened, and the total shift so far. */
  readonly ageings?: readonly { readonly at: number; readonly ms: number }[];
  /** This baseline waited until Redis keys expired. Only fault trials, which wait as long, are compared with it. */
  readonly hasOutlastedKeys?: true;
  /** Marks the confirmation run of a trial that looked wrong, with real waits. Only a confirmation run can fail a route. */
  readonly isSecondPlay?: true;
  /** Trials of one family may show different defects if this differs, as it does for faults before and after a commit. */
  readonly circumstance?: string;
  /** The trial looked wrong, but was not rerun because a similar trial had already failed. */
  readonly isUnconfirmed?: true;
  /** The trial is unconfirmed, because the run did not rerun a trial for a difference that may be bookkeeping. */
  readonly lacksConfirmation?: true;
  /** The trial looked wrong only because it ended too early, or because a delayed write of another trial arrived. */
  readonly isExplained?: true;
  /** For an intermittent failure: how many runs of the trial failed, out of how many. */
  readonly frequency?: { readonly failed: number; readonly tries: number };
  /** The later request of the recorded test that repaired the wrong state. */
  readonly healedBy?: string;
  /** A periodic query of the service that reads the trial's data, but runs too rarely for the trial to wait for it. */
  readonly slowPoll?: string;
  /** The table that holds the trial's unfinished work, which a recovery task may still complete. */
  readonly storedIn?: string;
  /** The failure needs two replicas: the same trial passed when all its requests went to one. */
  readonly needsTwoReplicas?: true;
  /** How often the race occurred when the requests were sent simultaneously without a breakpoint. */
  readonly withoutHolding?: { readonly failed: number; readonly tries: number };
}

/** The interim verdict on a running trial. The runner uses it to stop waiting, and to choose what to rerun. */
export interface TrialReview {
  readonly level: "right" | "note" | "question" | "failure";
  /** The most severe differences from the baseline. Trials that fail for one cause tend to have the same list. */
  readonly sites: readonly string[];
  /** The tables and dependency routes with the most severe differences. */
  readonly places: readonly string[];
  /** What makes the trial fail, such as `orders: extra`. */
  readonly wrong: readonly string[];
  /** The columns among that, such as `accounts.balance`. */
  readonly columns?: readonly string[] | undefined;
  /** As in the end of the trial, but only for a failure. */
  readonly circumstance?: string | undefined;
  /** As in the end of the trial. */
  readonly needsTwoReplicas?: true | undefined;
  /** Whether an effect happened too often, which waiting is unlikely to repair. */
  readonly hasSurplus: boolean;
  /**
   * Whether an inserted row has an unexpected value. The cause might be harmless: each process may write a different
   * value.
   */
  readonly hasOtherValue: boolean;
  /** Whether the only failures are extra calls to dependencies, which no wait can undo. */
  readonly isFinal: boolean;
  /** Whether only stored idempotency keys differ, so that one more retry would decide the trial. */
  readonly needsRepeat: boolean;
  /** The table in which a declined request has left a reservation, which a later sweep may release. */
  readonly reservedIn?: string | undefined;
  /** The request sequences whose baselines the trial may match. `nearest` is the closest match among those that have run. */
  readonly sequences: readonly (readonly string[])[];
  readonly nearest: readonly string[];
}
