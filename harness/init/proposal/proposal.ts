/** A target file as `init` proposes it. */

import { isCredentialHeader, type KeyPlace } from "../../http/samples/key-place.ts";
import type { Written } from "../../http/samples/sample.ts";
import { mapIn } from "../../target-file/file-value.ts";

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
  /** The variables and the steps of `start` that the user has given, and the values of `--dependency`. */
  readonly chosen?: { readonly env: Written; readonly steps: Written; readonly mocks?: readonly string[] };
  /** The names of the worker processes that run beside the service's replicas. */
  readonly workers?: readonly string[];
  /** The credentials from the options, a curl command, or an OpenAPI document. */
  readonly caller: Written;
  /** Headers that the service asked for in a refusal. Every caller sends them. */
  readonly headers?: Written;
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
  /** The journeys, in the format of the target file. */
  readonly journeys?: Written;
  /** The user's partial target file. */
  readonly own?: Written;
  /** The folder of the target file. Default: the working directory. */
  readonly directory?: string;
}

/** Builds the `callers` section. Callers from the user's file keep their credentials. */
export function callersOf({ caller, own, headers }: Given): Written {
  const listed = Object.keys(mapIn(own, ["callers"]));
  const entries = (listed.length === 0 ? ["caller"] : listed).map((name) => {
    const mine = mapIn(own, ["callers", name]);
    const isKnown = "login" in mine || Object.keys(mapIn(mine, ["headers"])).length > 0;
    const taken = Object.keys(mapIn(mine, ["headers"])).map((header) => header.toLowerCase());
    const added = Object.entries(mapIn(caller, ["headers"])).filter(
      ([header]) => !taken.includes(header) && !(isKnown && isCredentialHeader(header)),
    );
    const all = { ...headers, ...Object.fromEntries(added), ...mapIn(mine, ["headers"]) };
    const { headers: _, ...login } = isKnown ? {} : caller;
    return [name, { ...login, ...mine, ...(Object.keys(all).length > 0 && { headers: all }) }];
  });
  return Object.fromEntries(entries);
}

/** Builds the `contract` section for operations with their key at `placement`. The user's own settings stay. */
export function contractOf({ own }: Given, placement: KeyPlace | null): Written {
  const mine = mapIn(own, ["contract"]);
  const key = { ...(placement && { placement }), ...mapIn(mine, ["key"]) };
  return { extends: "neutral", ...mine, ...(placement && { key }) };
}

export function withStart(given: Given, more: Written): Given {
  if (!("start" in given.place)) return given;
  return { ...given, place: { ...given.place, start: { ...mapIn(given.place, ["start"]), ...more } } };
}
