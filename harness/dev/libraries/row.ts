/**
 * Builds one row of the table from a library's finished run, the plain script, the runs for the forms of response,
 * and the check against the IETF draft.
 */
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readHistory } from "../../history/read-history.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { type Cell, cellOf } from "./cell.ts";
import { type DraftResult, draftResult } from "./draft.ts";
import { type FormResults, formResults } from "./form-runs.ts";
import type { Library } from "./library.ts";
import { type PlainResult, plainResults } from "./plain/results.ts";
import { outsideSymptomsIn, playedIn, sightingsIn } from "./sightings.ts";
import { SITUATION_IDS, type Symptom } from "./vocabulary.ts";

export interface Row {
  readonly library: Library;
  readonly run: { readonly day: string; readonly seed: number; readonly attempts: number; readonly seconds: number };
  readonly cells: readonly Cell[];
  /** The symptoms that the run saw in situations without a column, keyed by scenario. */
  readonly outside: ReadonlyMap<string, readonly Symptom[]>;
  readonly draft: DraftResult;
}

interface Additions {
  readonly plain: readonly PlainResult[];
  readonly forms: FormResults;
  readonly draft: DraftResult;
}

/** `directory` is the folder of the library's run. */
export async function rowOf(library: Library, directory: string): Promise<Row> {
  const history = await readHistory(join(directory, "history.ndjson"));
  const judgement = judge(history, invariants);
  if (history.run === null || history.ending !== "done" || judgement.reasons.length > 0)
    throw new Error(`the run of ${library.id} is not reliable; run the command again. ${judgement.reasons.join("; ")}`);
  const { runId, startedAt, seed } = history.run;
  const { plain, forms, draft } = await additionsTo(library, join(directory, `plain-${runId}.json`));
  const observed = {
    sightings: [...sightingsIn(judgement), ...forms.sightings],
    played: [...playedIn(judgement), ...forms.played],
    plain,
  };
  return {
    library,
    run: {
      day: startedAt.slice(0, 10),
      seed,
      attempts: history.attempts,
      seconds: Math.round(history.durationMs / 1000),
    },
    cells: SITUATION_IDS.map((situation) => cellOf(library.target, situation, observed)),
    outside: outsideSymptomsIn(judgement),
    draft,
  };
}

/** Runs the plain script, the forms, and the draft check. The results are cached in `file`, in the folder of the run. */
async function additionsTo(library: Library, file: string): Promise<Additions> {
  if (existsSync(file)) return JSON.parse(await readFile(file, "utf8")) as Additions;
  console.error(`${library.id}: the plain script, the forms of response, and the IETF draft`);
  const additions = {
    plain: await plainResults(library),
    forms: await formResults(library),
    draft: await draftResult(library),
  };
  await writeFile(file, JSON.stringify(additions));
  return additions;
}
