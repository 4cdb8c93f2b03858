/** Writes the requests of a recipe as a shell script. Values with secrets go into variables, and are not printed. */
import { escapedCommand } from "../core/escaped.ts";
import type { ManualStep } from "../operations/run/debug-recipe.ts";
import { AttemptBuilder } from "../operations/run/sending/attempt-builder.ts";
import type { Stage } from "../operations/run/stage.ts";
import { quoted, variableOf } from "../report/failures/curl.ts";
import type { BuiltAttempt } from "../service/sending/built-attempt.ts";

export interface Script {
  readonly lines: readonly string[];
  /** The variable assignments, for a file that the shell sources. Empty if the lines need no variable. */
  readonly secrets: string;
}

/** Runs the `setup` of the operations first. `scenario` is the scenario that ran the earlier steps. */
export async function scriptOf(stage: Stage, scenario: string, steps: readonly ManualStep[]): Promise<Script> {
  const builder = new AttemptBuilder(stage, scenario);
  await builder.prepare(steps.flatMap((step) => ("waitMs" in step ? [] : step)));
  const variables = new Map<string, string>();
  const lines = steps.flatMap((step) => {
    if ("waitMs" in step) return `sleep ${Math.ceil(step.waitMs) / 1000}`;
    const requests = step.map((plan) => curlWords(builder.build(plan), stage, variables));
    // One curl sends all concurrent requests. Separate processes would start too far apart for a race.
    const together = requests.length > 1 ? "--no-progress-meter --parallel --parallel-immediate " : "";
    return escapedCommand(`curl ${together}${requests.join(" --next ")}`);
  });
  return { lines, secrets: [...variables].map(([name, value]) => `${name}=${quoted(value)}\n`).join("") };
}

function curlWords({ attempt, request }: BuiltAttempt, { running }: Stage, variables: Map<string, string>): string {
  const recorded = attempt.request;
  /**
   * Quotes a value as one shell word. If it differs from its redacted form `shown`, it has a secret and goes into a
   * variable.
   */
  const word = (before: string, value: string, shown: string | undefined, name: string): string => {
    if (value === shown) return quoted(before + value);
    const free = (variables.get(name) ?? value) === value ? name : `${name}_${variables.size}`;
    variables.set(free, value);
    return `${before === "" ? "" : quoted(before)}"$${free}"`;
  };
  const base = String(running.urls[attempt.replica] ?? running.urls[0]).replace(/\/$/, "");
  const hasLogin = new URL(base).password !== "";
  const headers = Object.entries(request.headers).map(([name, value]) =>
    // An empty header is written as `name;`, because curl omits `name:`.
    value === ""
      ? `-H ${quoted(`${name};`)}`
      : `-H ${word(`${name}: `, value, recorded.headers[name], variableOf(attempt.caller, name))}`,
  );
  return [
    `-sSig -w '\\n' -X ${request.method}`,
    hasLogin
      ? word("", base + request.path, undefined, "REQUEST_URL")
      : word(base, request.path, recorded.path, "REQUEST_PATH"),
    ...headers,
    ...(request.body === "" ? [] : [`--data-raw ${word("", request.body, recorded.body, "REQUEST_BODY")}`]),
  ].join(" ");
}
