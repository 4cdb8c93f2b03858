/** What `init` proposes for a target file. */

import type { Failure } from "../../core/fail.ts";
import { isCredentialHeader, type KeyPlace } from "../../detect/key-place.ts";
import type { Observation } from "../../detect/promises/observation.ts";
import type { Sample, Written } from "../../detect/sample.ts";
import type { WatchedTables } from "../../model/run/footprint.ts";
import { mapIn } from "../../target-file/file-value.ts";

/** A key of the target file with its comment. */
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
  /** Such as `POST /orders`. */
  readonly line: string;
  readonly sample: Sample;
  /** The operation's settings other than `request`. */
  readonly lines: Readonly<Record<string, Line>> & { readonly outcome: Line<Written> };
}

/** An operation that takes no key. */
export interface KeylessOperation {
  readonly name: string;
  /** Such as `POST /invoices/{id}/pay`. */
  readonly line: string;
  readonly sample: Sample;
  /** A command that runs instead of the request in `sample`. */
  readonly command?: string;
  /** The operation's settings other than `request`, including `once` or `scheduled`. */
  readonly lines: Readonly<Record<string, Line>>;
  /** What the user has to check. */
  readonly note?: string | undefined;
  /** If set, the operation is commented out, with this reason. */
  readonly whyOff?: string | undefined;
  /** If the user answers yes to this question, the operation is enabled in the file. */
  readonly question?: string | undefined;
}

export function isOn({ whyOff }: KeylessOperation): boolean {
  return whyOff === undefined;
}

/** An operation that `init` listed, and that is only a comment in the file. */
export interface LeftOut {
  /** Such as `POST /orders`. */
  readonly line: string;
  readonly why: string;
  readonly cause?: Failure | undefined;
  /** The operation's content for the file. Undefined if no request was built for it. */
  readonly draft?: { readonly name: string; readonly sample: Sample } | { readonly delivery: readonly string[] };
}

/** A write that may or may not be an effect. */
export type Question = WatchedTables["warnings"][number];

export interface ProposedTables {
  /** The database to watch, if a run would not find it. */
  readonly on?: string;
  /** What one operation writes: a line for each table or column. */
  readonly seen?: readonly string[];
  /** The user's answers, as names of tables and columns. */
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
  /** The lines below `deliveries`. */
  readonly deliveries?: readonly string[];
  readonly contract: readonly Observation[];
  /** Left out if a run watches the tables. */
  readonly effects?: Line | undefined;
  readonly records: Line;
  readonly totals?: Line;
  readonly tables: ProposedTables;
  /** Defects that were seen. */
  readonly findings: readonly Finding[];
  /** What the user has to know, such as an operation that was left out. */
  readonly notes: readonly string[];
}

/** The parts of a target file that the user gave. */
export interface Given {
  readonly name: string;
  /** `start` with its `dependencies`, or `urls`. */
  readonly place: Written;
  /** Comments for the lines of `place`, by paths such as `start/env/PORT`. */
  readonly reasons?: Readonly<Record<string, string>>;
  /** `init` added `DATABASE_URL` on its own. */
  readonly isPostgresAssumed?: boolean;
  /** The user has set `DATABASE_URL`, so it stays as it is. */
  readonly isDatabaseUrlGiven?: boolean;
  /** The variables and the steps of `start` that the user has given. */
  readonly chosen?: { readonly env: Written; readonly steps: Written };
  /** The names of the processes that work beside the replicas. */
  readonly workers?: readonly string[];
  /** The credentials from the options, a curl command, or an OpenAPI document. */
  readonly caller: Written;
  /** Headers that the service asked for in a refusal. Every caller sends them. */
  readonly headers?: Written;
  /** Headers and fields in the code of the service that may hold a key. */
  readonly keyNames?: readonly string[];
  /** An earlier start has run `start.install`. */
  readonly isInstalled?: boolean;
  /** A shorter start timeout, used after an earlier start timed out. The target file keeps the full timeout. */
  readonly shortReadyMs?: number;
  /** With `--start`: what the options alone say, without the steps and variables that were found. */
  readonly plain?: Pick<Given, "place" | "reasons" | "workers" | "isPostgresAssumed" | "isDatabaseUrlGiven">;
  /** What the user has to know about `place`. */
  readonly notes?: readonly string[];
  /** What `init` did about calls for which a mock had no route, by names such as `GET /rates at carrier`. */
  readonly calls?: Readonly<Record<string, "documented" | "guessed" | "unanswered">>;
  /** Instead of `caller`: users that `init` has signed up. */
  readonly callers?: Written;
  /** The journeys, in the format of the target file. */
  readonly journeys?: Written;
  /** The user's partial target file. */
  readonly own?: Written;
  /** The folder of the target file. Default: the working directory. */
  readonly directory?: string;
}

/** The callers of a partial file keep their own credentials. `setup` is added to each. */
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
