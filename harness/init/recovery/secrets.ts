/**
 * Proposes fixes for failures caused by the service's own secrets: a secret is too short, or the API key that callers
 * must send is not set.
 */
import { type Failure, gotServerError, isUnauthorized } from "../../core/fail.ts";
import type { Sample, Written } from "../../http/samples/sample.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Project } from "../project/project.ts";
import type { Variable } from "../project/settings/variables.ts";
import { callersOf, type Given } from "../proposal/proposal.ts";
import { comparedVariables, longerSecrets } from "./asked-for.ts";
import { type Change, type Lead, outputOf, withVariables } from "./lead.ts";

export function secretLeads(failure: Failure, given: Given, project: Project, recorded: readonly Sample[]): Lead[] {
  const start = mapIn(given.place, ["start"]);
  if ("compose" in start) return [];
  const env = mapIn(start, ["env"]);
  const change = (title: string, variables: readonly Variable[], why: string): Change => {
    const more = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
    return withVariables(given, title, more, why);
  };
  const longer = longerSecrets(outputOf(failure), env).filter(
    ({ name }) => !(name in mapIn(given.own, ["start", "env"])),
  );
  if (longer.length > 0) {
    const subject = `a longer ${longer.map(({ name }) => name).join(", ")}`;
    return [{ subject, changes: [change(subject, longer, "as long as the service demands")] }];
  }
  if (!isUnauthorized(failure) && !gotServerError(failure)) return [];
  const changes = comparedVariables(sentHeaders(given, recorded), isUnauthorized(failure), project)
    .filter(({ name }) => !(name in env))
    .map((one) => change(`the user's key in ${one.name}`, [one], "the key that the user sends"));
  const isUnsolved = (next: Failure) => next.refusal?.shown === failure.refusal?.shown;
  return changes.length === 0 ? [] : [{ subject: "the user's key", changes, isUnsolved }];
}

/** The headers that `init` sends. A replay sends the test secret in place of a recorded credential. */
function sentHeaders(given: Given, recorded: readonly Sample[]): Written {
  const names = recorded.flatMap(({ headers }) => Object.keys(headers));
  const [caller] = Object.values(callersOf(given));
  const entries = [...names.map((name) => [name, TEST_SECRET] as const), ...Object.entries(mapIn(caller, ["headers"]))];
  return Object.fromEntries(entries.map(([name, value]) => [name.toLowerCase(), value]));
}
