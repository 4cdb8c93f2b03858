/** Says which scenarios belong to which part of a target file, and which commands leave out its groups. */
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { KEYLESS_KINDS } from "../../model/run/related.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { isOfScenarios, type TestChoice } from "../../model/run/test-choice.ts";
import { groupOutlinesOf, groupsText, hasTrials, isKeyless } from "../../model/target/related.ts";
import type { Target } from "../../model/target/target.ts";
import { runsGroups } from "../../operations/plan/trials/related.ts";
import type { ChosenTests } from "./chosen-tests.ts";

type Parts<Part> = readonly [Part, ...Part[]];

export function scenariosOfPart({ file, isRelated }: Target, all: readonly Scenario[]): readonly Scenario[] {
  if (file.journeys) return [];
  const kinds = groupOutlinesOf(file).map(({ kind }) => kind);
  if (isRelated) return all.filter((scenario) => runsGroups(scenario, kinds));
  // Skips the scenarios of groups here. Only a receiver of deliveries has other work in them.
  const isMoot = (scenario: Scenario): boolean =>
    runsGroups(scenario, KEYLESS_KINDS) ||
    (runsGroups(scenario, kinds) && (file.deliveries === undefined || runsGroups(scenario, ["same"])));
  return all.filter((scenario) => !isMoot(scenario));
}

/** What the engine of this part gets. A part that has nothing to test gets an empty list. */
export function testsOfPart(target: Target, { scenarios, journeys }: ChosenTests): TestChoice {
  return (target.file.journeys && journeys) || scenariosOfPart(target, scenarios);
}

/** The parts to which at least one chosen test applies. */
export function partsWithTests<Part extends { readonly target: Target }>(
  parts: Parts<Part>,
  chosen: ChosenTests,
): Parts<Part> {
  const [first, ...others] = parts.filter(({ target }) => {
    const tests = testsOfPart(target, chosen);
    return !isOfScenarios(tests) || tests.length > 0;
  });
  // The first remaining part writes to the top of the report folder, so that no report of an earlier run stays there.
  if (first !== undefined) return [{ ...first, folder: undefined }, ...others];
  const ids = chosen.ids.join(", ");
  const hint = parts.some(({ target }) => target.file.journeys)
    ? ". docs/reference/journeys.md lists the ids that select trials of a journey"
    : "";
  throw new Failure("usage", `${parts[0].target.file.name}: nothing in the target file can be tested by ${ids}${hint}`);
}

/** Drops the parts with groups, for a command that sends each message about a separate object. */
export function withoutGroups<Part extends { readonly target: Target }>(
  parts: Parts<Part>,
  command: string,
): Parts<Part> {
  const [first, ...others] = parts.filter(({ target }) => !hasTrials(target));
  const [related] = parts.flatMap(({ target }) => (hasTrials(target) ? target : []));
  if (related === undefined) return parts;
  if (first === undefined) throw onlyGroups(related, command);
  const text = `\`${command}\` does not test ${groupsText(groupOutlinesOf(related.file))}: \`idemproof run\` does`;
  const unsent = related.onlyMembers?.length ? `. It never sends ${related.onlyMembers.join(", ")}` : "";
  warn(`${text}${unsent}`);
  return [first, ...others];
}

/** Drops the journeys, which `explore` does not support. */
export function withoutJourneys<Part extends { readonly target: Target }>(parts: Parts<Part>): Parts<Part> {
  const [first, ...others] = parts.filter(({ target }) => !target.file.journeys);
  const text =
    "`explore` does not cover journeys. Use `idemproof run` without --quick, which holds a request at each statement while another one runs. `idemproof fuzz` combines such races with faults";
  if (first === undefined) throw new Failure("usage", `${parts[0].target.file.name}: ${text}`);
  if (others.length + 1 < parts.length) warn(text);
  return [first, ...others];
}

/** Throws if the target has only groups without keys, for a command that needs keys. */
export function checkHasKeys(target: Target, command: string): void {
  if (hasTrials(target) && groupOutlinesOf(target.file).every(({ kind }) => isKeyless(kind)))
    throw onlyGroups(target, command);
}

function onlyGroups({ file }: Target, command: string): Failure {
  const found = groupsText(groupOutlinesOf(file));
  return new Failure(
    "usage",
    `${file.name}: found only ${found}, which \`${command}\` does not cover: use \`idemproof run\``,
  );
}
