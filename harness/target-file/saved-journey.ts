/** Reads and validates a `.journey.yaml` file. Errors are reported in the same format as for a target file. */
import { suggestion } from "../core/nearest-name.ts";
import { namesIn } from "../core/placeholder.ts";
import { REQUESTS_MAX, type SavedStep, savedJourney } from "../model/target/journeys.ts";
import { withEnvironment } from "./environment-values.ts";
import { refuseLaterFormat } from "./later-format.ts";
import type { Mistake } from "./mistake.ts";
import { asMeant } from "./schema/as-meant.ts";
import { formOf } from "./schema/form.ts";
import { schemaMistakes } from "./schema/schema-mistakes.ts";
import { failureOf } from "./target-file.ts";
import { textIn } from "./text/file-text.ts";
import { YamlSource } from "./text/yaml-source.ts";

/** Throws a `usage` failure that lists every mistake. `${env:NAME}` placeholders are validated but not replaced. */
export async function readSavedJourney(path: string): Promise<readonly SavedStep[]> {
  const source = new YamlSource(await textIn(path, "journey"));
  if (source.value === undefined) throw failureOf(path, source.problems, "journey");
  refuseLaterFormat(path, source.value);
  const form = formOf(savedJourney);
  const value = savedJourney.safeParse(source.value).success ? source.value : asMeant(source.value, form);
  const parsed = savedJourney.safeParse(value);
  const mistakes = [
    ...withEnvironment(value, process.env).mistakes,
    ...(parsed.success
      ? [...tooMany(parsed.data.steps), ...unknownNames(parsed.data.steps)]
      : schemaMistakes(parsed.error.issues, form, value)),
  ].map((mistake) => source.placed(mistake));
  const problems = [...source.problems, ...mistakes];
  if (!parsed.success || problems.length > 0) throw failureOf(path, problems, "journey");
  return parsed.data.steps;
}

/** The recorder has the same limit, but would reach it only after several minutes. */
function tooMany({ length }: readonly SavedStep[]): readonly Mistake[] {
  const problem = `found ${length} requests, expected at most ${REQUESTS_MAX}: split them into several journeys`;
  return length > REQUESTS_MAX ? [{ path: ["steps"], problem }] : [];
}

function unknownNames(steps: readonly SavedStep[]): readonly Mistake[] {
  const known = ["key"];
  return steps.flatMap(({ request, take = {} }, index) => {
    const mistakes = namesIn(JSON.stringify(request))
      .filter((name) => !known.includes(name))
      .map((name) => ({
        path: ["steps", index, "request"],
        problem: `found \${${name}}, expected a name from the \`take\` of an earlier step${suggestion(name, known)}`,
      }));
    known.push(...Object.keys(take));
    return mistakes;
  });
}
