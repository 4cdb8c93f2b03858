/** What the history holds about one route of a journey, and about the end of each of its trials. */

import type { Source } from "../../core/source-line.ts";
import type { RepeatEffect, RouteAnswer } from "../target/journeys.ts";
import type { RouteKey } from "./key-checks.ts";
import type { KeyLife } from "./key-life.ts";
import type { RoleEvidence } from "./role-evidence.ts";
import type { CellGap, SituationId } from "./scorecard.ts";
import type { StateChange, Varying } from "./state-changes.ts";
import type { TrialIdentity } from "./trial-identity.ts";

/**
 * Why a request must take effect once: it has a key in a `header` or in a `field`, it is an `event`, the `owner` says so,
 * or its repeat sends the same key to a `provider`.
 */
export type OnceBy = "header" | "field" | "event" | "owner" | "provider";

export interface MemberFacts {
  readonly route: string;
  /** It is a recorded request with its key, and with another value in this field. */
  readonly otherField?: string | undefined;
}

/** A route that got no trial, and why. */
export interface RouteGap {
  readonly route: string;
  readonly reason: string;
}

export interface SuiteGap extends RouteGap {
  /** The real service accepts the request, and writes nothing for it. So there is nothing to test. */
  readonly writesNothing?: true;
}

export interface RouteFacts {
  readonly journey: string;
  /** Such as `POST /orders/:id/ship`. If the journey uses it in several ways, each is a group, such as `POST /orders #2`. */
  readonly route: string;
  /** Only if earlier releases gave it another name. Their known failures still have that one. */
  readonly formerRoute?: string;
  /** By member. The member with the name of the group is the recorded request. */
  readonly onceBy: Readonly<Record<string, OnceBy>>;
  /** By member. Left out by older histories. */
  readonly requests?: Readonly<Record<string, MemberFacts>>;
  /** The words of the trials whose hold or fault was not reached. */
  readonly missedTrials?: readonly string[];
  /** Why cells of its scorecard lack trials. Left out by older histories. */
  readonly gaps?: readonly CellGap[];
  /** A scheduler seems to send it, and so sends it again even after a success. */
  readonly isScheduled?: true;
  /** Its key is known to name a request, and no object. */
  readonly isPlainKey?: true;
  /** From the target file: the fields that may differ in a replay. */
  readonly volatile?: readonly string[];
  /** It is a GET that returns HTML. */
  readonly isPage?: true;
  /** It is an HTML form with a token, so a double click sends the same token twice. */
  readonly hasFormToken?: true;
  /** What the target file says about the route. */
  readonly answer?: RouteAnswer;
  /** Left out if the route was not tested. Older histories call a server error `refused`, so read it with `repeatOf`. */
  readonly repeat?: { readonly effect: RepeatEffect; readonly status: number };
  /** Only if it runs again now: what the snapshot says that its repeat did. */
  readonly wasSafe?: RepeatEffect;
  /** The journey has a snapshot, which does not say what this repeat does. */
  readonly isUnsaved?: true;
  /** Only in the first group of a journey: the routes in the code of the service to which its test sent nothing. */
  readonly unreached?: readonly string[];
  /** Only in the first group of a journey with `suite`. */
  readonly suiteGaps?: readonly RouteGap[];
  /** The routes of a suite with a request that did not replay, for the snapshot. Only the first route of the suite has them. */
  readonly notReplayed?: readonly RouteGap[];
  /** Only in the first group of a journey: the routes of its snapshot or its answers that no longer play. */
  readonly lostRoutes?: readonly RouteGap[];
  /** If the run asks about its repeat: the code that runs again. */
  readonly source?: Source;
  /** Why it was not tested, or not to the end. */
  readonly notTested?: string;
  /** Only the end of the run has kept it from its last trials. */
  readonly isUnfinished?: true;
  /** What is not compared in any trial of the route. */
  readonly varying: Varying;
  /** By route: what else is not compared in a trial that has a request of that other route. */
  readonly varyingWith?: Readonly<Record<string, Varying>>;
  /** Left out by older histories. */
  readonly evidence?: RoleEvidence;
  /** Only for the first request of its route that has a key. */
  readonly key?: RouteKey;
  readonly keyLife?: KeyLife;
  /** Left out if the journey has no snapshot. One of an earlier release has no `logs`. */
  readonly snapshot?: { readonly name: string; readonly logs?: readonly string[] };
  /** The target file says `tables.undecided: warn`. */
  readonly acceptsQuestions?: true;
  /** The tables that the journey writes, and that none of its statements reads. */
  readonly unread: readonly string[];
  /** The tables and columns that the service writes for any request, even for one that it refuses. */
  readonly ofEachRequest?: readonly string[];
  /** The routes of dependencies that it calls before it uses a table that it changes. Left out by older histories. */
  readonly firstCalls?: readonly string[];
  /** The routes of dependencies without keys, and whether a fault may `repeat` or `lose` a call there. */
  readonly faultMay: Readonly<Record<string, "repeat" | "lose">>;
  /** The routes of dependencies with neither `key` nor a preset, with `atMostOnce` of the file. Left out by older histories. */
  readonly keylessCalls?: Readonly<Record<string, { readonly atMostOnce?: boolean | undefined }>>;
}

export function repeatOf({ repeat }: Pick<RouteFacts, "repeat">): RouteFacts["repeat"] {
  const isError = repeat?.effect === "refused" && (repeat.status === 0 || repeat.status >= 500);
  return isError ? { ...repeat, effect: "server-error" } : repeat;
}

/** `unknown`: a server error, a request to wait, a page that may say anything, or no response. */
export type Reading = "success" | "refusal" | "unknown";

export interface ReadResponse {
  readonly member: string;
  readonly reading: Reading;
  /** With the meaning of an error inside a 200. 0: there was no response. */
  readonly status: number;
  /** Hashes of the ids that a success names, by their fields. */
  readonly ids?: Readonly<Record<string, string>>;
  /** The same for the amounts in a success of a request with a key. */
  readonly amounts?: Readonly<Record<string, string>>;
}

export interface TrialEnd {
  /** Left out for a clean trial, and by older histories. */
  readonly identity?: TrialIdentity;
  /** Its column in the scorecard. Left out like `identity`. */
  readonly situation?: SituationId;
  /** In the order of their arrival. */
  readonly responses: readonly ReadResponse[];
  readonly changes: readonly StateChange[];
  /** Only for a clean trial: its changes before a poll found its job. The same state leads to the same job. */
  readonly beforeJobs?: readonly StateChange[];
  /** What was there when the client got its error, before any retry. */
  readonly beforeRetry?: readonly StateChange[];
  /** Only if it promises "once": its request came once more at the end, and got this. */
  readonly repeat?: ReadResponse;
  /** What was there before that repeat, if the repeat changed more than a plain one does. */
  readonly beforeRepeat?: readonly StateChange[];
  /** Its leases and locks expired while their owner was held. */
  readonly hasExpired?: true;
  /** The site of each call that the paused owner of a lease had yet to make. */
  readonly callsAfterPause?: readonly string[];
  /** The site of each call that came again with a key which the target file does not declare. It counts as no effect. */
  readonly mergedCalls?: readonly string[];
  /** The site of each call that a provider refused because another payload had used its key. */
  readonly mismatchedCalls?: readonly string[];
  /** A mock could only guess the response to this call, so the trial proves nothing. `line` describes it in the target file. */
  readonly unknownCall?: { readonly site: string; readonly line: string };
  /** Its call was declined. `changes` were there before any retry. `isTold`: a response with the status of a success admits the failure. */
  readonly decline?: { readonly changes: readonly StateChange[]; readonly isTold: boolean };
  /** Its job gave up. `isTold`: the response to a retry admits that. */
  readonly deadJob?: { readonly isTold: boolean };
  /** A retry repeated a call that was still in flight, without a status query. */
  readonly hasBlindCall?: true;
  /** As in its fault. */
  readonly isStrict?: true;
  /** That owner then got an error, when its successor had finished. */
  readonly hasLateFault?: true;
  /** As in its plan. */
  readonly expects?: readonly (readonly string[])[];
  /** Its fault or its hold came in the work after the response. */
  readonly isInJob?: true;
  /** Until this time, in microseconds, its first request was held while the second one ran. */
  readonly heldUntil?: number;
  /** The times that it stored were made older by this much, so that leases and delays have run out. */
  readonly agedMs?: number;
  /** Each time that they were aged, with the age that they then had in all. */
  readonly ageings?: readonly { readonly at: number; readonly ms: number }[];
  /** Only for a clean trial: it has waited until keys expired, so it explains only a trial with a fault, which waits too. */
  readonly hasOutlastedKeys?: true;
  /** It repeats a trial that looked wrong, after a clean play and with real waits. Only such a trial can fail its route. */
  readonly isSecondPlay?: true;
  /** It looked wrong, and got no second play because another trial of its family has failed. */
  readonly isUnconfirmed?: true;
  /** This first play looked wrong only because it ended too early, or because another trial wrote into it. */
  readonly isExplained?: true;
  /** Only if some plays of this trial were right: how many were wrong. */
  readonly frequency?: { readonly failed: number; readonly tries: number };
  /** The later request of the journey after which the state was right. */
  readonly healedBy?: string;
  /** A poll that reads what the trial wrote, and that comes too seldom to wait for. */
  readonly slowPoll?: string;
  /** Its unfinished work is stored in this place, so a sweep may finish it later than the trial has looked. */
  readonly storedIn?: string;
  /** The same trial was right when all its requests went to one replica. */
  readonly needsTwoReplicas?: true;
  /** How often its race showed when the requests were only sent at once. */
  readonly withoutHolding?: { readonly failed: number; readonly tries: number };
}

/** What the judge makes of a trial so far. The runner needs it to end its waits, and to know what to play again. */
export interface TrialReview {
  readonly level: "right" | "note" | "question" | "failure";
  /** What is wrong at that level. Trials with one cause tend to have the same. */
  readonly sites: readonly string[];
  /** The tables and routes of those sites. */
  readonly places: readonly string[];
  /** What fails it, such as `orders: extra`. */
  readonly wrong: readonly string[];
  /** Something is there too often, so waiting is unlikely to cure it. */
  readonly hasSurplus: boolean;
  /** A new row has a wrong value, which may only depend on the process that wrote it. */
  readonly hasOtherValue: boolean;
  /** Only calls are there too often. No wait can take them back. */
  readonly isFinal: boolean;
  /** Only records of keys are in question, so one more repeat would decide. */
  readonly needsRepeat: boolean;
  /** The clean sequences that it may equal, and the one that is nearest among those that were played. */
  readonly sequences: readonly (readonly string[])[];
  readonly nearest: readonly string[];
}
