/** The types that describe a target file as `init` proposes it. */

import type { Failure } from "../../core/fail.ts";
import { isCredentialHeader, type KeyPlace } from "../../http/samples/key-place.ts";
import type { Sample, Written } from "../../http/samples/sample.ts";
import type { WatchedTables } from "../../model/run/footprint.ts";
import type { Observation } from "../../operations/detect/promises/observation.ts";
import { mapIn } from "../../target-file/file-value.ts";

/** A setting in the target file. `seen` is written beside it as a comment. */
export interface Line<Value = unknown> {
  readonly value: Value;
  readonly seen: string;
  /** The line is commented out, for the user to complete. */
  readonly isOff?: boolean;
  /** The line is not written to the file. */
  readonly isOmitted?: boolean;
}

export interface ProposedOperation {
  readonly name: string;
  /** The method and path, such as `POST /orders`. */
  readonly line: string;
  readonly sample: Sample;
  /** The operation's settings other than `request`. */
  readonly lines: Readonly<Record<string, Line>> & { readonly outcome: Line<Written> };
}

/** An operation that takes no idempotency key. */
export interface KeylessOperation {
  readonly name: string;
  /** The method and path, such as `POST /invoices/{id}/pay`. */
  readonly line: string;
  readonly sample: Sample;
  /** A command that runs instead of the request in `sample`. */
  readonly command?: string;
  /** The operation's settings other than `request`, including `once` or `scheduled`. */
  readonly lines: Readonly<Record<string, Line>>;
  /** A message that tells the user what to check about this operation. */
  readonly note?: string | undefined;
  /** If set, the operation is commented out, with this reason. */
  readonly whyOff?: string | undefined;
  /** If the user answers yes to this question, the operation is enabled in the file. */
  readonly question?: string | undefined;
}

export function isOn({ whyOff }: KeylessOperation): boolean {
  return whyOff === undefined;
}

/** An operation that `init` found, but writes to the target file only as a comment. */
export interface LeftOut {
  /** The method and path, such as `POST /orders`. */
  readonly line: string;
  readonly why: string;
  readonly cause?: Failure | undefined;
  /** The operation's content for the file. Undefined if no request was built for it. */
  readonly draft?: { readonly name: string; readonly sample: Sample } | { readonly delivery: readonly string[] };
}

/** A question for the user: whether a write to a table counts as an effect. */
export type Question = WatchedTables["warnings"][number];

export interface ProposedTables {
  /** The database to watch. Set only if a run cannot find it automatically. */
  readonly on?: string;
  /** Describes the observed writes of an operation, with one line per table or column. */
  readonly seen?: readonly string[];
  /** `count` and `ignore` list the tables and columns that the user chose to count as effects or to ignore. */
  readonly count?: readonly string[];
  readonly ignore?: readonly string[];
  readonly open?: readonly Question[];
}

interface Finding {
  readonly text: string;
  /** The route of the finding's operation. */
  readonly line?: string;
  /** Concurrent duplicates got different successful responses. */
  readonly isRace?: boolean;
}

export interface Proposal {
  readonly key: Line<KeyPlace>;
  /** The operations that take a key. */
  readonly operations: readonly ProposedOperation[];
  readonly keyless: readonly KeylessOperation[];
  readonly leftOut: readonly LeftOut[];
  /** The routes listed under `untested`, such as `POST /refunds`. */
  readonly untested?: readonly string[];
  /** The YAML lines of the `deliveries` section. */
  readonly deliveries?: readonly string[];
  readonly contract: readonly Observation[];
  /** The query that lists the effects. Undefined if a run watches the tables instead. */
  readonly effects?: Line | undefined;
  readonly records: Line;
  readonly totals?: Line;
  readonly tables: ProposedTables;
  /** The defects that `init` observed in the service. */
  readonly findings: readonly Finding[];
  /** Messages for the user, for example about an operation that was left out. */
  readonly notes: readonly string[];
}

/** The parts of a target file that the user gave. */
export interface Given {
  readonly name: string;
  /** How to reach the service: either the `start` and `dependencies` sections, or `urls`. */
  readonly place: Written;
  /** The YAML comments for the settings in `place`, keyed by a path such as `start/env/PORT`. */
  readonly reasons?: Readonly<Record<string, string>>;
  /** True if `init` added `DATABASE_URL` as a guess. */
  readonly isPostgresAssumed?: boolean;
  /** True if the user set `DATABASE_URL`, so `init` must not change it. */
  readonly isDatabaseUrlGiven?: boolean;
  /** The variables and the steps of `start` that the user has given. */
  readonly chosen?: { readonly env: Written; readonly steps: Written };
  /** The names of the worker processes that run beside the service's replicas. */
  readonly workers?: readonly string[];
  /** The credentials from the options, a curl command, or an OpenAPI document. */
  readonly caller: Written;
  /** Headers that the service asked for in a refusal. Every caller sends them. */
  readonly headers?: Written;
  /** Header and field names from the service's code that may carry an idempotency key. */
  readonly keyNames?: readonly string[];
  /** True if `start.install` has already run, so it is skipped. */
  readonly isInstalled?: boolean;
  /** The `start.env` of each earlier try, whose migration may serve again. */
  readonly triedVariables?: readonly Written[];
  /** A shorter start timeout, used after an earlier start timed out. The target file keeps the full timeout. */
  readonly shortReadyMs?: number;
  /**
   * Set with `--start`: the settings from the command-line options alone, without the steps and variables that `init`
   * detected.
   */
  readonly plain?: Pick<Given, "place" | "reasons" | "workers" | "isPostgresAssumed" | "isDatabaseUrlGiven">;
  /** Messages for the user about the settings in `place`. */
  readonly notes?: readonly string[];
  /**
   * How `init` handled each outgoing call for which a mock had no response. The keys look like `GET /rates at carrier`.
   */
  readonly calls?: Readonly<Record<string, "documented" | "guessed" | "unanswered">>;
  /** The users that `init` signed up. If set, they are used instead of `caller`. */
  readonly callers?: Written;
  /** The journeys, in the format of the target file. */
  readonly journeys?: Written;
  /** The user's partial target file. */
  readonly own?: Written;
  /** The folder of the target file. Default: the working directory. */
  readonly directory?: string;
}

/**
 * Builds the `callers` section. Callers from the user's file keep their credentials, and every caller gets the `setup`
 * steps.
 */
export function callersOf({ caller, own: file, callers, headers }: Given, setup: Written = {}): Written {
  const own = callers === undefined ? file : { callers };
  const listed = Object.keys(mapIn(own, ["callers"]));
  const entries = (listed.length === 0 ? ["caller"] : listed).map((name) => {
    const mine = mapIn(own, ["callers", name]);
    const isKnown = "login" in mine || Object.keys(mapIn(mine, ["headers"])).length > 0;
    const taken = Object.keys(mapIn(mine, ["headers"])).map((header) => header.toLowerCase());
    const added = Object.entries(mapIn(caller, ["headers"])).filter(
      ([header]) => !taken.includes(header) && !(isKnown && isCredentialHeader(header)),
    );
    const maps = Object.entries({
      headers: { ...headers, ...Object.fromEntries(added), ...mapIn(mine, ["headers"]) },
      setup: { ...mapIn(mine, ["setup"]), ...setup, ...mapIn(mine, ["setup"]) },
    }).filter(([, map]) => Object.keys(map).length > 0);
    const { headers: _, ...login } = isKnown ? {} : caller;
    return [name, { ...login, ...mine, ...Object.fromEntries(maps) }];
  });
  return Object.fromEntries(entries);
}
