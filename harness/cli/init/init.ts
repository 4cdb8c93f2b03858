/** `idemproof init`: proposes a target file, tries it at the service if there is one, and writes it. If that fails, it leaves a draft. */
import { basename, dirname, resolve } from "node:path";
import { Command } from "commander";
import { Failure } from "../../core/fail.ts";
import { additionsTo } from "../../detect/proposal/additions.ts";
import { draftTarget } from "../../detect/proposal/draft.ts";
import type { Given, Proposal, ProposedOperation } from "../../detect/proposal/proposal.ts";
import { untriedProposal } from "../../detect/proposal/propose.ts";
import { targetText } from "../../detect/proposal/target-text.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { InitSource } from "./init-choices.ts";
import { proposeCompose } from "./init-compose.ts";
import { Dialog } from "./init-dialog.ts";
import { addInitOptions, checkInitOptions, databaseOf, type InitOptions } from "./init-options.ts";
import { Output } from "./init-output.ts";
import { placeOf } from "./init-place.ts";
import { shortRun } from "./init-run.ts";
import { initSource, partialIn } from "./init-source.ts";
import { type Summary, summaryText } from "./init-summary.ts";
import { askPermission, type Findings, type Trial, tryAtService } from "./init-trial.ts";
import { withWrites } from "./init-writes.ts";

const EXAMPLE_URL = "http://localhost:3000";
const RESPONSES_ONLY =
  "a run that watches no effect cannot pass, and exits with 3. To judge the responses alone, set tables.undecided: warn";
const NO_SOURCE: InitSource = { candidates: [], caller: { headers: {} }, origin: null, notes: [] };

export function initCommand(): Command {
  return addInitOptions(
    new Command("init").argument(
      "[source...]",
      "an OpenAPI document, the URL of an operation, or -- and a whole curl command. A partial target file may stand before it, or alone",
    ),
  ).action(async (words: readonly string[], options: InitOptions) => {
    const { isStarted, ...summary } = await init(words, options);
    const text = options.json ? JSON.stringify(summary, null, 2) : summaryText(summary, options, isStarted);
    process.stdout.write(`${withoutEnvironment(text)}\n`);
  });
}

async function init(all: readonly string[], options: InitOptions): Promise<Summary & { readonly isStarted: boolean }> {
  checkInitOptions(options);
  const { partial, words } = await partialIn(all);
  const output = await Output.at(options.output, partial);
  using dialog = new Dialog(options.yes ?? false);
  const composed = options.compose && (await proposeCompose(options.compose, options.service, output.path));
  const isStackOnly = composed !== undefined && words.length === 0 && !options.request && !partial?.value["operations"];
  const requested = isStackOnly ? NO_SOURCE : await initSource(words, options, partial, dialog);
  const source = { ...requested, notes: [...(composed?.notes ?? []), ...requested.notes] };
  const place = placeOf(options, partial, source.origin, output.path, composed?.start);
  if (place === null && options.database !== undefined)
    throw new Failure("usage", "found --database without --url or --start, expected one of them too");
  const given: Given = {
    name: String(partial?.value["name"] ?? nameOf(output.path)),
    place: place ?? { urls: [EXAMPLE_URL] },
    caller: source.caller,
    directory: dirname(resolve(output.path)),
    ...(partial && { own: partial.value }),
  };
  const isStarted = "start" in given.place;
  const empty = {
    isStarted,
    requests: 0,
    operations: [],
    findings: [],
    notes: source.notes,
    questions: [],
    additions: [],
  };
  if (source.problem !== undefined) throw await output.failure(new Failure("usage", source.problem), given, source);
  if (isStackOnly) {
    await output.leaveDraft(given, source, source.notes);
    return { ...empty, file: output.path, needsRequest: true };
  }
  const [first, ...others] = source.candidates;
  if (first === undefined) return { ...empty, file: null };

  const trial: Trial = { given, candidates: [first, ...others], options, readyPaths: source.readyPaths ?? [] };
  const requestsMax = place === null ? 0 : await askPermission(trial, dialog);
  const found = await (place === null ? untried(trial) : tryAtService(trial)).catch(async (error: unknown) => {
    throw error instanceof Failure && place !== null ? await output.failure(error, given, source) : error;
  });
  const proposal = { ...found.proposal, notes: [...source.notes, ...found.proposal.notes] };
  if (proposal.operations.length === 0) {
    const notes = proposal.notes.map(withoutEnvironment);
    await output.leaveDraft(found.given, source, notes);
    return { ...empty, file: output.path, requests: found.requests, notes };
  }
  const textOf = (one: Proposal): string => targetText(found.given, one, partial?.text);
  const operations: ProposedOperation[] = [];
  for (const operation of proposal.operations)
    operations.push(found.requests === 0 ? operation : await dialog.outcome(operation));
  const drafted = { ...proposal, operations };
  const ran = found.seesEffects
    ? await shortRun(textOf(drafted), {
        directory: dirname(resolve(output.path)),
        requestsMax: requestsMax - found.requests,
        allowHost: options.allowHost ?? [],
        ...(isStarted && { database: databaseOf(options, true) }),
      })
    : null;
  const judged = ran === null ? drafted : withWrites(drafted, ran.judgement);
  const accepted = {
    ...judged,
    tables: await dialog.writes(judged.tables),
    notes: judged.notes.map(withoutEnvironment),
    findings: judged.findings.map(withoutEnvironment),
  };
  await output.save(textOf(accepted));
  return {
    isStarted,
    file: output.path,
    requests: found.requests + (ran?.requests ?? 0),
    operations: operations.map(({ line }) => line),
    findings: accepted.findings,
    notes: [...accepted.findings.map((one) => `FOUND ${one}`), ...accepted.notes, ...effectsNotes(found, accepted)],
    questions: accepted.tables.open ?? [],
    additions: additionsTo(found.given, accepted),
  };
}

function effectsNotes({ given, seesEffects }: Findings, { effects }: Proposal): readonly string[] {
  if (given.own?.["effects"] !== undefined) return [];
  if (effects === undefined) return ["effects: a run watches the tables, and needs no query"];
  if (!effects.isOff) return [`effects: ${effects.seen}`];
  const isUndecided = !seesEffects && valueIn(given.own, ["tables", "undecided"]) !== "warn";
  return [`no effects: ${effects.seen}`, ...(isUndecided ? [RESPONSES_ONLY] : [])];
}

function nameOf(output: string): string {
  return (
    basename(dirname(resolve(output)))
      .replaceAll(/[^A-Za-z0-9._-]/g, "-")
      .replace(/^[^A-Za-z0-9]+/, "") || "service"
  );
}

async function untried({ given, candidates }: Trial): Promise<Findings> {
  const [{ samples, key, own }] = candidates;
  // Finds mistakes in the options. Credentials need not be in the environment before a run.
  draftTarget({ ...given, caller: {} }, samples[0], { placement: key }, own);
  return { given, proposal: untriedProposal(candidates), requests: 0, seesEffects: false };
}
