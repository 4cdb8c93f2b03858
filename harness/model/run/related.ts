/** The results of the trials of a group of related messages. Each trial uses a new object, or restores a checkpoint. */

import type { GroupKind } from "../target/related.ts";
import type { FaultForm } from "./fault-form.ts";
import type { Route } from "./outbound.ts";
import type { TrialEnd } from "./route-facts.ts";
import type { TableRules, WatchGaps } from "./writes.ts";

/** The scenario that runs the groups of each kind. */
export const GROUP_SCENARIOS: Readonly<Record<GroupKind, string>> = {
  same: "same-fact",
  inOrder: "out-of-order",
  once: "double-click",
  scheduled: "scheduled-run",
  race: "race",
  journey: "journey",
};

export const KEYLESS_KINDS = ["once", "scheduled", "race"] as const satisfies readonly GroupKind[];

export type KeylessKind = (typeof KEYLESS_KINDS)[number];

/** `scenario` is a scenario id. In a merged report, the id has the folder of its part as a prefix. */
export function keylessKindOf(scenario: string): KeylessKind | undefined {
  return KEYLESS_KINDS.find((kind) => GROUP_SCENARIOS[kind] === scenario.split("/").at(-1));
}

/** The name of the measure that counts the winners of a race. */
export const ACCEPTED = "accepted requests";

/** One thing that can be counted or read for an object, such as its rows in a table or the value of a column. */
export interface RelatedMeasure {
  readonly source: "table" | "query" | "total" | "call" | "read" | "response";
  /**
   * - `count`: a number of rows, items, or calls.
   * - `step`: the amount added to a row that several objects share.
   * - `value`: a column of the object's own rows.
   */
  readonly kind: "count" | "step" | "value";
  /**
   * The measured table, route, or list in a response. For a `value`, this is also the name of the `count` measure of
   * the same rows.
   */
  readonly place: string;
  readonly column?: string;
  readonly traits: readonly RelatedTrait[];
}

export type RelatedTrait =
  /** A row contains a message id, or its primary key contains the message type. */
  | "message-id"
  /** In addition to the message id, a row holds data about the object, such as its customer or an amount. */
  | "substance"
  /** The value is a copy of a message, its type, or its time. */
  | "envelope"
  /** The value changed while no request about its object was in flight. */
  | "late"
  /** A request wrote a row that later work changed or deleted, as happens to a queued job. */
  | "consumed"
  /** A change identifies its object. Without this trait, changes are attributed by their time. */
  | "named"
  /** The values are hours from now. */
  | "hours"
  /** The measure lists the value of each row. The measure with the same name and no suffix has their sum. */
  | "by-row"
  /** The measure counts the rows that have the same value in this column as another row. */
  | "shared"
  /** The call goes to a dependency with `atMostOnce`, or to one that honours keys. */
  | "at-most-once"
  | "keyed"
  /** The target file lists the call in `required`, or the field in `read.count`. */
  | "required"
  /** The target file lists the call in `optional`. */
  | "optional"
  | "money";

/**
 * Builds the key of a measure in `measures` and `values`. Measures with the trait `by-row` or `shared` add a suffix to
 * this key.
 */
export function measureName({ source, place, column }: Omit<RelatedMeasure, "traits">): string {
  if (column === undefined) return place;
  return source === "read" ? `${column || "the value"} of ${place}` : `${place}.${column}`;
}

export type TrialKind =
  /** A baseline: sends the group's messages one at a time in the declared order. It may omit some or all of them. */
  | "clean"
  /** Sends one event with a type that no receiver knows. */
  | "unknown-type"
  /** Starts a scheduled job while no work is due. */
  | "idle"
  | "order"
  | "repeat"
  | "at-once"
  | "interleaving"
  | "timing"
  /** Delivers Stripe events while the request that caused them is still in flight. */
  | "early"
  /** Delivers an event from the setup after all other messages. */
  | "late-setup"
  | "equal-times"
  /** The last request has a key that was used for another payload, route, or user. */
  | "variation"
  /** A baseline sequence with one injected fault. Afterwards, all unacknowledged messages are redelivered. */
  | "fault";

export interface RelatedTrial {
  /** The marker of the trial's object. */
  readonly reference: string;
  readonly kind: TrialKind;
  /**
   * The flow that the trial belongs to, such as `renewal`. A trial is compared only with baselines of the same flow.
   * Default: the main flow.
   */
  readonly story?: string;
  /** The fault that was injected once into the handler of `member`. `place` is the table or the route. */
  readonly fault?: {
    readonly id: "write-refused" | "call-failed" | "kill" | "reply-lost" | "response-lost";
    /** Set only in trials of journeys. */
    readonly form?: FaultForm;
    readonly member: string;
    readonly place: string;
    /** The route of a call that came right before the fault, or would have come right after it. */
    readonly besideCall?: string;
  };
  /** The names of the messages in the order in which they were first sent, including planned duplicates. */
  readonly sent: readonly string[];
  /** A description of the trial, such as `return-page and payment-succeeded at once`. */
  readonly words: string;
  /** The last response to each message that the service never accepted, by message name. */
  readonly refused: Readonly<Record<string, string>>;
  /** A real sender would keep retrying one of the `refused` messages. */
  readonly isUnfinished: boolean;
  /** The measured values by measure name, including what the setup wrote. Ids are masked, and long texts are hashed. */
  readonly values: Readonly<Record<string, number | string>>;
  /** Set only if the trial started from a checkpoint. `values` is then empty. */
  readonly end?: TrialEnd;
}

export interface RelatedGroup {
  readonly name: string;
  readonly kind: GroupKind;
  /**
   * The names of the requests and messages of all flows (`story`). The longest baseline of a flow gives its declared
   * order.
   */
  readonly members: readonly string[];
  /**
   * The pairs of messages that report the same fact. Set only for a group of one operation and the Stripe messages that
   * follow it.
   */
  readonly sameFacts?: readonly (readonly [earlier: string, later: string])[];
  /** For a race: how many of the competing requests may succeed, if the target file sets a limit. */
  readonly winners?: number;
  /** Only for a `once` group: the service responds with a 4xx when a successful request is repeated. */
  readonly refusesRepeats?: true;
  /** After a fault, the run waited for `work.comesBackMs` before its last retry. */
  readonly hasWaited?: true;
  /**
   * Every `setup` returned the same values, and no request sent the marker. So only new rows can show that an object is
   * new.
   */
  readonly hasEqualSetups?: true;
  readonly measures: Readonly<Record<string, RelatedMeasure>>;
  readonly trials: readonly RelatedTrial[];
  readonly rules: TableRules;
  /** The tables and dependencies that were watched. */
  readonly tables: readonly string[];
  readonly dependencies: readonly string[];
  /**
   * The routes at which a trial repeated a call with the same Idempotency-Key, which the target file does not declare.
   * These repeats are not counted.
   */
  readonly resentCalls?: readonly Route[];
  readonly queries: readonly ("effects" | "totals")[];
  /** The ignored fields in the response to the group's read request. Null if the group has no such request. */
  readonly ignoredFields: readonly string[] | null;
  /** The fields of that response that the target file declares as state. */
  readonly countedFields?: readonly string[];
  /** Sentences that describe what the run did not watch or did not send. */
  readonly omitted: readonly string[];
  /** The writes that the watch may have missed, as in `TableReading`. A route of a journey has no watch. */
  readonly gaps?: WatchGaps;
  /** The reasons why these trials cannot pass, as sentences. */
  readonly obstacles: readonly string[];
  /** The service's background work had stopped. */
  readonly isQuiet: boolean;
  /** Background work was observed, and no `work.comesBackMs` limits how late it may retry an acknowledged message. */
  readonly hasBackgroundWork?: boolean;
  /** `fuzz` added random trials to this group. */
  readonly hasRandomTrials?: true;
}

/** The members and trials of one flow (`story`). Its longest baseline gives the declared order of the members. */
export function storyOf(group: RelatedGroup, story: string | undefined): Pick<RelatedGroup, "members" | "trials"> {
  const trials = group.trials.filter((trial) => trial.story === story);
  const [longest] = trials
    .filter(({ kind }) => kind === "clean")
    .sort((one, other) => other.sent.length - one.sent.length);
  return { members: trials.length === group.trials.length ? group.members : (longest?.sent ?? []), trials };
}

/** Whether the group consists of one delivery, which announces what the `setup` has done. */
export function echoesSetup({ kind, members }: Pick<RelatedGroup, "kind" | "members">): boolean {
  return kind === "same" && members.length === 1;
}

/** Whether the group overlaps two scheduled operations that share a `setup`. Each of the two also has its own group. */
export function isScheduledPair({ kind, members }: { kind: GroupKind; members: readonly unknown[] }): boolean {
  return kind === "scheduled" && members.length > 1;
}

/** The names of the trial's requests that the service accepted. */
export function winnersOf({ sent, refused }: RelatedTrial): readonly string[] {
  return [...new Set(sent)].filter((one) => !(one in refused));
}

/** The id of a list in the response to a group's read request. An empty pointer stands for the whole response. */
export function readPlaceOf(pointer: string): string {
  return `the read request${pointer && ` at ${pointer}`}`;
}

/** The inverse of `readPlaceOf`. */
export function pointerAt(readPlace: string): string {
  return readPlace.replace(/^[^/]*/, "");
}
