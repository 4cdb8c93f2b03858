/**
 * `npm run libraries:confirm -- <library> [situation]` reproduces the findings of the library table without Idemproof's
 * proxies and judge, and prints each step. With `ietf-07` as the situation, it runs `idemproof run --url` against the
 * same server instead.
 */
import { DRAFT, draftResult } from "./draft.ts";
import { libraries } from "./library.ts";
import { plainResults } from "./plain/results.ts";
import { SITUATION_IDS } from "./vocabulary.ts";

const [id, chosen] = process.argv.slice(2);
const all = await libraries();
const library = all.find((one) => one.id === id);
const situation = SITUATION_IDS.find((one) => one === chosen);

if (library === undefined || (situation !== chosen && chosen !== DRAFT)) {
  console.error(`expected a library: ${all.map((one) => one.id).join(", ")}`);
  console.error(`and then one situation, or none for all: ${[...SITUATION_IDS, DRAFT].join(", ")}`);
  process.exitCode = 2;
} else if (chosen === DRAFT) {
  const { answer, deviations } = await draftResult(library);
  process.stdout.write(`${[`Follows the draft: ${answer}`, ...deviations].join("\n  ")}\n`);
} else {
  for (const { title, steps, symptoms } of await plainResults(library, situation))
    process.stdout.write(`${[`${title}: ${symptoms.join(", ") || "no harm"}`, ...steps].join("\n  ")}\n`);
}
