/** A test may fail because a mock's fixed response lacks a field. This module suggests a better response. */

import { escaped } from "../../core/escaped.ts";
import { isMap } from "../../core/json.ts";
import { flowOf } from "../../core/yaml-flow.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { SourceText } from "../../model/target/target.ts";
import { type DependencyFile, GUESSED_BODY, withoutDefaults } from "../../model/target/target-dependencies.ts";
import { covers } from "./declared-routes.ts";
import { type ReadField, readFields } from "./read-fields.ts";
import type { SeenCall } from "./seen-call.ts";

const CALLS_MAX = 3;
const REPLY_CHARACTERS_MAX = 200;

type Call = Pick<SeenCall, "dependency" | "route" | "result" | "at">;
type Fixed = NonNullable<DependencyFile["respond"]>[string];
type Body = Readonly<Record<string, unknown>>;

/** One request of the user's test. `atMs` is a `performance.now()` time. */
export interface TestRequest {
  readonly method: string;
  readonly status: number | undefined;
  readonly atMs: number;
}

export interface FailedTestFacts {
  readonly dependencies: Readonly<Record<string, DependencyFile>>;
  readonly calls: readonly Call[];
  readonly requests: readonly TestRequest[];
  readonly sources: () => readonly SourceText[];
}

export interface ResponseAdvice {
  /** The advice in one sentence, which is complete without `lines`. */
  readonly sentence: string;
  readonly lines: readonly string[];
}

interface PoorCall extends Call {
  /** Undefined if the mock has no such route. */
  readonly fixed: Fixed | undefined;
  readonly isGuess: boolean;
  readonly missing: readonly ReadField[];
}

/** Returns undefined if no response is suspect. */
export function adviceOnResponses(facts: FailedTestFacts): ResponseAdvice | undefined {
  const poor = poorCalls(facts);
  const [first] = poor;
  if (first === undefined) return undefined;
  const names = [...new Set(poor.map(({ dependency }) => dependency))];
  const { route, dependency, fixed, isGuess, missing } = first;
  const fault =
    fixed === undefined
      ? "and the mock has no such route"
      : isGuess
        ? "whose response is a guess"
        : "whose response may lack a field";
  const example = missing.length > 0 ? `, such as \`${lineOf(route, betterOf(first))}\`` : "";
  const lines = [
    ...poor.map(findingOf),
    "write this into the target file, with the values of the real provider:",
    "  dependencies:",
    ...names.flatMap((name) => [
      `    ${name}:`,
      "      respond:",
      ...routesOf(
        facts.dependencies[name],
        poor.filter((one) => one.dependency === name),
      ).map((line) => `        ${line}`),
    ]),
  ];
  const sentence = `The service had called ${route} at ${dependency}, ${fault}: write the real one into dependencies.${dependency}.respond${example}`;
  return {
    sentence: escaped(withoutEnvironment(sentence)),
    lines: lines.map((line) => escaped(withoutEnvironment(line))),
  };
}

/** The calls with suspect responses. Those whose response lacks a field come first. */
function poorCalls({ dependencies, calls, requests, sources }: FailedTestFacts): readonly PoorCall[] {
  // The failing request may not be the last: a test may continue after a server error, or read before it notices a
  // failed write.
  const suspect =
    requests.findLast(({ status = 0 }) => status >= 500) ??
    requests.findLast(({ method }) => method !== "GET") ??
    requests.at(-1);
  const lastOfEach = new Map(calls.map((call) => [`${call.dependency} ${call.route}`, call]));
  const poor = [...lastOfEach.values()].flatMap((call): PoorCall | [] => {
    const file = dependencies[call.dependency];
    const [, fixed] = Object.entries(file?.respond ?? {}).find(([pattern]) => covers(pattern, call.route)) ?? [];
    const isMissing = call.result === "undeclared" && file?.preset === undefined;
    if (!isMissing && (fixed === undefined || typeof fixed.body === "string" || Array.isArray(fixed.body))) return [];
    const isGuess = JSON.stringify(fixed?.body) === JSON.stringify(GUESSED_BODY);
    const isRecent = call.at >= (suspect?.atMs ?? Infinity);
    const missing = readFields(sources(), call.route).filter(({ path }) => !has(fixed?.body, path));
    const signs = [isGuess || isMissing, isRecent, missing.length > 0].filter(Boolean);
    return signs.length >= 2 ? { ...call, fixed, isGuess, missing } : [];
  });
  const isSure = ({ missing, at }: PoorCall): number =>
    2 * Number(missing.length > 0) + Number(at >= (suspect?.atMs ?? 0));
  return poor.sort((one, other) => isSure(other) - isSure(one)).slice(0, CALLS_MAX);
}

function findingOf({ route, dependency, fixed, missing }: PoorCall): string {
  const body = JSON.stringify(fixed?.body ?? "")
    .replaceAll("${id}", "id_…")
    .slice(0, REPLY_CHARACTERS_MAX);
  const got =
    fixed === undefined ? "was refused" : `got ${fixed.status} ${fixed.body === undefined ? "without a body" : body}`;
  const reads = missing.map(({ path, place }) => `${path.join(".")} (${place})`).join(", ");
  return `${route} at ${dependency} ${got}. ${reads ? `The service seems to read ${reads}` : "Give it the status and the fields that the service expects"}`;
}

/** The lines of the suggested `respond` section. Corrected routes come first, because the mock uses the first match. */
function routesOf(file: DependencyFile | undefined, poor: readonly PoorCall[]): readonly string[] {
  const others = Object.entries(file?.respond ?? {}).filter(([route]) => poor.every((one) => one.route !== route));
  return [...poor.map((one) => lineOf(one.route, betterOf(one))), ...others.map((one) => lineOf(...one))];
}

function betterOf({ fixed = { status: 200, headers: {}, body: GUESSED_BODY }, missing }: PoorCall): Fixed {
  const body = missing.reduce((all, { path, value }) => withField(all, path, value), (fixed.body ?? {}) as Body);
  return { ...fixed, body: body as Fixed["body"] };
}

function lineOf(route: string, response: Fixed): string {
  return `${JSON.stringify(route.replaceAll("[redacted]", "*"))}: ${flowOf(withoutDefaults(response))}`;
}

function has(body: unknown, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined || !isMap(body)) return body !== undefined;
  return Object.hasOwn(body, name) && has(body[name], rest);
}

function withField(body: Body, [name = "", ...rest]: readonly string[], value: unknown): Body {
  const inner = body[name];
  return { ...body, [name]: rest.length === 0 ? value : withField(isMap(inner) ? inner : {}, rest, value) };
}
