/** Gets the result for one target (one column) of a matrix: from a new run, or with `--resume` from a saved run. */

import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { provedRun } from "../../api/judge/judge-run.ts";
import { beginInputs, type Present, type RunInputs, settingChangesOf } from "../../api/resume/run-inputs.ts";
import { environmentArguments } from "../../api/run/backends.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { fewNames } from "../../report/reporters/few-names.ts";
import { type NamedRunOptions, type NamedTarget, namedRun } from "../named-run.ts";

/** The file beside a column's history that says what its run has used. */
const INPUTS_FILE = "inputs.json";

export interface MatrixRunOptions extends NamedRunOptions {
  readonly resume?: boolean;
}

interface SavedInputs {
  readonly format: 1;
  readonly runId: string | undefined;
  readonly salt: string;
  readonly inputs: RunInputs;
}

export async function judgementOf(one: NamedTarget, options: MatrixRunOptions): Promise<Judgement> {
  const stored = options.resume ? await storedRun(one, options) : undefined;
  if (typeof stored === "object") {
    console.error(`${one.name}: keeping the run of ${stored.history.run?.startedAt}`);
    return stored;
  }
  if (stored !== undefined) console.error(`${one.name}: starting anew, because ${stored}`);
  const salt = randomUUID();
  // If the inputs cannot be read, none are saved. A later `--resume` then gives the reason.
  const finishInputs = orElse(() => inputsOf(one, options, salt), undefined);
  let present: Present | undefined;
  const judgement = await namedRun(one, {
    ...options,
    onEvent({ type }) {
      if (type === "run") present = orElse(() => finishInputs?.(), undefined);
    },
  });
  const saved =
    present && ({ format: 1, runId: judgement.history.run?.runId, salt, inputs: present.inputs } satisfies SavedInputs);
  if (saved) replaceFiles([{ path: join(options.directory, INPUTS_FILE), content: JSON.stringify(saved) }]);
  return judgement;
}

/** Judges the saved run in the target's folder, if it is complete and conclusive, and had the same inputs. Otherwise says why not. */
async function storedRun(one: NamedTarget, options: MatrixRunOptions): Promise<Judgement | string> {
  const history = await readHistory(join(options.directory, "history.ndjson")).catch((error: unknown) => {
    if (error instanceof Failure) return null;
    throw error;
  });
  if (history?.ending !== "done") return "it has no finished run";
  const saved: SavedInputs | undefined = await readFile(join(options.directory, INPUTS_FILE), "utf8")
    .then(JSON.parse)
    .catch(() => undefined);
  try {
    const present = inputsOf(one, options, saved?.salt ?? "")();
    if (!saved?.inputs || saved.runId !== history.run?.runId) return "its last run did not save what it used";
    const settings = settingChangesOf(saved.inputs, present.inputs).map(
      ({ path }) => `\`${path.join(".")}\` of the target file`,
    );
    const changed = [...present.changesSince(saved.inputs), ...settings];
    if (changed.length > 0) return `${fewNames(changed)} changed since the last run`;
  } catch (error) {
    return `--resume cannot compare the code: ${messageOf(error)}`;
  }
  if (options.seed !== undefined && options.seed !== history.run?.seed) return "--seed changed since the last run";
  const judgement = provedRun(history);
  return judgement.result === "inconclusive" ? "its last run was inconclusive" : judgement;
}

function inputsOf({ target, path }: NamedTarget, options: MatrixRunOptions, salt: string) {
  const compared = {
    "the path of the target": path,
    "the size of the run": JSON.stringify({ ...options.size, seed: undefined }),
    "the choice of scenarios": options.scenarios.map(({ id }) => id).sort(),
    "the choice of trials": target.file.journeys && JSON.stringify(options.journeys),
    "the choice of servers": environmentArguments(options),
    "--timeout": options.timeoutMs,
  };
  return beginInputs(target, { options: compared, salt, ownPaths: [dirname(options.directory)] });
}
