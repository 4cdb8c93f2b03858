/**
 * Reads a journey's snapshot file. For each route, it holds either the observed result of a repeated request, or the
 * user's decision, such as `once`.
 */

import { existsSync, readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { messageOf } from "../core/fail.ts";
import { isMap } from "../core/json.ts";
import { suggestion } from "../core/nearest-name.ts";
import { isJobName } from "../model/run/timed-job.ts";
import {
  type JourneyFile,
  plainRoute,
  repeatInWords,
  SAVED_REPEATS,
  type SavedRepeat,
  snapshotNameOf,
} from "../model/target/journeys.ts";
import { ROUTE_ANSWERS, SCOPED_EXAMPLES, scopeOf } from "../model/target/route-answer.ts";
import type { SavedState } from "../model/target/saved-state.ts";
import type { SavedUnreached } from "../model/target/service-routes.ts";
import type { TargetFile } from "../model/target/target.ts";
import { laterFormatIn } from "./later-format.ts";
import type { Mistake } from "./mistake.ts";
import { readStates, STATES_KEY } from "./saved-states.ts";
import { readUnreached, UNREACHED_KEY } from "./saved-unreached.ts";
import { ROUTE_KEY } from "./schema/dotted-keys.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";
import { decodedText } from "./text/text-encoding.ts";
import { YamlSource } from "./text/yaml-source.ts";

/**
 * A route's value in the snapshot file. Like `runs again`, it says that the service executes a repeated request again.
 * It also says that the user accepts this, so reports do not ask about the route.
 */
export const ACCEPTED = "accepted";
const WORDS = [...ROUTE_ANSWERS, ...SAVED_REPEATS.map(repeatInWords), ACCEPTED, ...SCOPED_EXAMPLES];
const LOGS_KEY = /^\s*logs\s*$/i;
export const NOT_REPLAYED_KEY = /^\s*not[\s_-]*replayed\s*$/i;
const ROUTE = /^\s*[a-z-]+\s+\//i;
const EXAMPLE = "such as `POST /orders: once`";

interface Snapshot {
  readonly answers: Record<string, string>;
  /** The saved effects, keyed by `plainRoute`. */
  readonly saved: Record<string, readonly SavedRepeat[]>;
  accepted?: Record<string, true>;
  /** Without this line, a run guesses which tables are logs. */
  logs?: readonly string[];
  states?: Record<string, readonly SavedState[]>;
  /** For a recorded test suite: the routes with a request that cannot be replayed. */
  notReplayed?: readonly string[];
  unreached?: SavedUnreached;
  /** Each problem begins with its line number. */
  readonly problems: string[];
}

/**
 * Merges each journey's snapshot file into the target file. If both have a decision for a route, the target file wins.
 */
export function withSnapshots(file: TargetFile, directory: string): { file: TargetFile; mistakes: readonly Mistake[] } {
  const mistakes: Mistake[] = [];
  if (file.journeys === undefined) return { file, mistakes };
  const journeys = Object.entries(file.journeys).map(([name, one]): [string, JourneyFile] => {
    const shown = snapshotNameOf(name, one);
    const path = ["journeys", name, "snapshot"];
    try {
      const text = snapshotTextAt(resolve(directory, shown));
      if (text === undefined) return [name, one];
      const { answers, problems, ...lists } = parseSnapshot(text);
      mistakes.push(...problems.map((problem) => ({ path, problem: `${shown}:${problem}` })));
      return [name, { ...one, routes: { ...answers, ...one.routes }, ...lists }];
    } catch (error) {
      mistakes.push({ path, problem: `${shown}: ${messageOf(error)}` });
      return [name, one];
    }
  });
  return { file: { ...file, journeys: Object.fromEntries(journeys) }, mistakes };
}

/** Idemproof never writes a snapshot without text, so an empty one has lost its lines. */
export function emptySnapshotWarnings({ journeys = {} }: TargetFile, directory: string): readonly string[] {
  return Object.entries(journeys)
    .map(([name, one]) => snapshotNameOf(name, one))
    .filter((name) => snapshotTextAt(resolve(directory, name))?.trim() === "")
    .map(
      (name) =>
        `${name} is empty, so this run cannot tell whether a route was safe before. Restore the file, or fill it with --update-routes`,
    );
}

/** Returns undefined if the file does not exist. */
export function snapshotTextAt(path: string): string | undefined {
  if (!existsSync(path)) return undefined;
  const text = statSync(path).isFile() ? decodedText(readFileSync(path)) : null;
  if (typeof text !== "string") throw new Error("found no text, expected a YAML file in UTF-8");
  return text;
}

export function parseSnapshot(text: string): Snapshot {
  const source = new YamlSource(withoutHiddenMarks(text));
  const problems = source.problems.map(({ line, problem }) => `${line}: ${problem}`);
  const snapshot: Snapshot = { answers: {}, saved: {}, problems };
  const lines = source.value ?? {};
  if (!isMap(lines)) return { ...snapshot, problems: [`1: found no map, expected a line for each route, ${EXAMPLE}`] };
  const later = laterFormatIn(lines);
  if (later) return { ...snapshot, problems: [`${source.positionOf(["format"], true).line}: ${later}`] };
  for (const [key, value] of Object.entries(lines)) {
    if (STATES_KEY.test(key)) {
      const read = readStates(source, key, value);
      snapshot.states = { ...snapshot.states, ...read.states };
      problems.push(...read.problems);
      continue;
    }
    const problem = addPart(snapshot, key, value);
    if (problem) problems.push(`${source.positionOf([key], true).line}: ${problem}`);
  }
  return snapshot;
}

/** Adds one top-level part of the file to the snapshot. Returns an error message if that part is invalid. */
function addPart(snapshot: Snapshot, key: string, value: unknown): string | undefined {
  if (LOGS_KEY.test(key)) return addLogs(snapshot, value);
  if (NOT_REPLAYED_KEY.test(key)) return addNotReplayed(snapshot, value);
  if (!UNREACHED_KEY.test(key)) return addLine(snapshot, ROUTE_KEY.exec(key)?.[2] ?? key, value);
  const read = readUnreached(value);
  if (typeof read === "string") return read;
  snapshot.unreached = read;
  return undefined;
}

/** Accepts a list, one name, comma-separated names, or nothing. Returns the problem, if any. */
function addLogs(snapshot: Snapshot, value: unknown): string | undefined {
  const names: readonly unknown[] = typeof value === "string" ? value.split(",") : [value ?? []].flat();
  if (snapshot.logs !== undefined) return "found logs a second time, expected one line with all names";
  if (!names.every((name) => typeof name === "string"))
    return `found ${JSON.stringify(value)} for logs, expected a list of tables, such as \`logs: [audit_log, sessions]\``;
  snapshot.logs = names.map((name) => name.trim()).filter(Boolean);
  return undefined;
}

/**
 * Reads the routes under `not replayed`. Their reasons are optional, so a plain list is also valid. Returns an error
 * message, if any.
 */
function addNotReplayed(snapshot: Snapshot, value: unknown): string | undefined {
  const routes = [value ?? []].flat().flatMap((one) => (isMap(one) ? Object.keys(one) : String(one)));
  snapshot.notReplayed = [...(snapshot.notReplayed ?? []), ...routes];
  const wrong = routes.find((route) => !ROUTE.test(route));
  return (
    wrong &&
    `found ${JSON.stringify(wrong)} under \`not replayed\`, expected a route and a reason, such as \`POST /refunds: it needs a provider\``
  );
}

/** Adds one route's line to the snapshot. Returns an error message if the line is invalid. */
function addLine(snapshot: Snapshot, route: string, value: unknown): string | undefined {
  const { answers, saved } = snapshot;
  if (!ROUTE.test(route) && !isJobName(route))
    return `found ${JSON.stringify(route)}, expected \`logs\`, \`states\`, or a method and a path, ${EXAMPLE}`;
  const words = [value].flat().map((one) =>
    (typeof one === "string" ? one : "")
      .trim()
      .toLowerCase()
      .replaceAll(/[\s_-]+/g, " "),
  );
  const answer = scopeOf(String(value)) ? String(value).trim() : ROUTE_ANSWERS.find((one) => one === words.join());
  const effects = words.flatMap((word) =>
    word === ACCEPTED ? "runs-again" : (SAVED_REPEATS.find((one) => repeatInWords(one) === word) ?? []),
  );
  if (Object.keys(answer ? answers : saved).some((one) => plainRoute(one) === plainRoute(route)))
    return `found ${route} a second time, expected one line for each route`;
  if (words.includes(ACCEPTED)) snapshot.accepted = { ...snapshot.accepted, [plainRoute(route)]: true };
  if (answer) answers[route] = answer;
  else if (effects.length > 0 && effects.length === words.length) saved[plainRoute(route)] = effects;
  else
    return `found ${JSON.stringify(value)} for ${route}, expected one of: ${WORDS.join(", ")}${suggestion(words.join(), WORDS)}`;
  return undefined;
}
