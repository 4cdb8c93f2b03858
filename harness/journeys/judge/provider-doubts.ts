/** Finds trials that cannot be decided without knowing how a provider responds, or whether it honours idempotency keys. */
import { guessedKeyQuestion, keyQuestionName } from "../../model/judging/guessed-keys.ts";
import type { Question } from "../../model/run/footprint.ts";
import { routeAt } from "../../model/run/outbound.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { Assessment } from "./assessment.ts";
import { duringTrial } from "./question-words.ts";

interface ProviderDoubt {
  readonly state: "undecided" | "limit";
  readonly reason: string;
}

/** Explains why a trial that looks correct still cannot count as passed, if the reason lies with a provider. */
export function providerDoubtIn(trial: RouteTrial, { differences }: Assessment): ProviderDoubt | undefined {
  const { unknownCall, mergedCalls = [] } = trial.end;
  if (unknownCall) return { state: "undecided", reason: `the response to ${unknownCall.site} is unknown` };
  const [dropped] = avoidableRepeatsIn(trial, "droppedCalls");
  if (dropped)
    return { state: "undecided", reason: `it is only a guess that ${routeAt(dropped).dependency} honours keys` };
  const [merged] = avoidableRepeatsIn(trial, "mergedCalls");
  if (merged)
    return { state: "undecided", reason: `the file does not say whether ${routeAt(merged).dependency} honours keys` };
  const paused =
    differences.find(({ rule }) => rule === "paused-before-call")?.difference.change.place ?? mergedCalls[0];
  if (paused === undefined) return undefined;
  const reason = `without a provider key, a pause beyond the lease just before ${paused} repeats that call. Keep the lease far longer than the call`;
  return { state: "limit", reason };
}

export function providerQuestions({ trials }: RouteGroup): readonly Question[] {
  const all = trials
    .filter(({ kind }) => kind !== "clean")
    .flatMap((trial) => [...ofResponse(trial), ...ofKeys(trial), ...ofGuessedKeys(trial)]);
  return all.filter((one, at) => all.findIndex(({ name }) => name === one.name) === at);
}

function ofResponse(trial: RouteTrial): readonly Question[] {
  const { unknownCall } = trial.end;
  if (unknownCall === undefined) return [];
  const { site, line, parameter } = unknownCall;
  const message = parameter
    ? `${duringTrial(trial)}, the mock of ${site} hid an object because of ${parameter}. Does the provider select objects by that?`
    : `${duringTrial(trial)}, the service calls ${site}. What does the provider respond?`;
  const choices = parameter
    ? [
        { when: "if not, as for a page or a time", line },
        { when: "if it does", line: line.replace(/\[.*\]/, "[]") },
      ]
    : [{ when: "to add an example response, whose body you then correct", line }];
  return [{ name: unknownCall.site, isAboutProvider: true, harms: ["twice", "lost"], message, choices }];
}

function ofKeys(trial: RouteTrial): readonly Question[] {
  return (trial.end.unknownCall ? [] : avoidableRepeatsIn(trial, "mergedCalls")).map((site) => {
    const { dependency } = routeAt(site);
    const field = trial.end.mergedFields?.[site];
    const place = field === undefined ? "header: Idempotency-Key" : `body: ${JSON.stringify(field)}`;
    return {
      name: keyQuestionName(dependency),
      isAboutProvider: true,
      harms: ["twice"],
      message: `${duringTrial(trial)}, the service repeats ${site} with the same ${field?.slice(1) ?? "Idempotency-Key"}. Does the provider honour it?`,
      choices: [
        { when: "if it does", line: `dependencies.${dependency}.key: { ${place} }` },
        { when: "if it executes each call", line: `dependencies.${dependency}.ignoresKeys: true` },
      ],
    };
  });
}

function ofGuessedKeys(trial: RouteTrial): readonly Question[] {
  return avoidableRepeatsIn(trial, "droppedCalls").map((site) => guessedKeyQuestion(routeAt(site)));
}

/**
 * Lists the calls repeated under an idempotency key that the provider is not known to honour.
 * Repeats caused by a paused lease holder are unavoidable, and left out.
 */
function avoidableRepeatsIn({ end }: RouteTrial, kind: "mergedCalls" | "droppedCalls"): readonly string[] {
  const { [kind]: repeats = [], callsAfterPause = [] } = end;
  const countIn = (all: readonly string[], site: string): number => all.filter((one) => one === site).length;
  return repeats.filter((site) => countIn(repeats, site) > countIn(callsAfterPause, site));
}
