/**
 * `npm run libraries:confirm -- <library> [situation]` reproduces the findings of the library table without Idemproof's
 * proxies and judge, and prints each step. With `ietf-07` as the situation, it runs `idemproof run --url` against the
 * same server instead. With `form-runs`, it has Idemproof judge each form of response.
 */
import { DRAFT, draftResult } from "./draft.ts";
import { FORM_RUNS, formResults } from "./form-runs.ts";
import { libraries } from "./library.ts";
import { plainResults } from "./plain/results.ts";
import { SITUATION_IDS } from "./vocabulary.ts";

const [id, chosen] = process.argv.slice(2);
const all = await libraries();
const library = all.find((one) => one.id === id);
const situation = SITUATION_IDS.find((one) => one === chosen);

if (library === undefined || (situation !== chosen && chosen !== DRAFT && chosen !== FORM_RUNS)) {
  console.error(`expected a library: ${all.map((one) => one.id).join(", ")}`);
  console.error(`and then one situation, or none for all: ${[...SITUATION_IDS, DRAFT, FORM_RUNS].join(", ")}`);
  process.exitCode = 2;
} else if (chosen === DRAFT) {
  const { answer, deviations } = await draftResult(library);
  process.stdout.write(`${[`Follows the draft: ${answer}`, ...deviations].join("\n  ")}\n`);
} else if (chosen === FORM_RUNS) {
  const { played, sightings } = await formResults(library);
  for (const { form, isDecided } of played) {
    const { symptom = isDecided ? "no harm" : "undecided", steps = [] } =
      sightings.find((one) => one.form === form) ?? {};
    process.stdout.write(`${[`${form}: ${symptom}`, ...steps].join("\n  ")}\n`);
  }
} else {
  for (const { title, steps, symptoms } of await plainResults(library, situation))
    process.stdout.write(`${[`${title}: ${symptoms.join(", ") || "no harm"}`, ...steps].join("\n  ")}\n`);
}
