/** `idemproof init`: proposes a target file, tries it at the service if there is one, and writes it. If that fails, it leaves a draft. */
import { basename, dirname, resolve } from "node:path";
import { Command } from "commander";
import { Failure } from "../../core/fail.ts";
import { additionsTo } from "../../detect/proposal/additions.ts";
import { draftTarget } from "../../detect/proposal/draft.ts";
import type { Given, ProposedOperation } from "../../detect/proposal/proposal.ts";
import { untriedProposal } from "../../detect/proposal/propose.ts";
import { targetText } from "../../detect/proposal/target-text.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { InitSource } from "./init-choices.ts";
import { proposeCompose } from "./init-compose.ts";
import { Dialog } from "./init-dialog.ts";
import { addInitOptions, checkInitOptions, type InitOptions } from "./init-options.ts";
import { Output } from "./init-output.ts";
import { placeOf } from "./init-place.ts";
import { initSource, partialIn } from "./init-source.ts";
import { type Summary, summaryText } from "./init-summary.ts";
import { askPermission, type Findings, type Trial, tryAtService } from "./init-trial.ts";

const EXAMPLE_URL = "http://localhost:3000";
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
  const empty = { isStarted, requests: 0, operations: [], findings: [], notes: source.notes, additions: [] };
  if (source.problem !== undefined) throw await output.failure(new Failure("usage", source.problem), given, source);
  if (isStackOnly) {
    await output.leaveDraft(given, source, source.notes);
    return { ...empty, file: output.path, needsRequest: true };
  }
  const [first, ...others] = source.candidates;
  if (first === undefined) return { ...empty, file: null };

  const trial: Trial = { given, candidates: [first, ...others], options, readyPaths: source.readyPaths ?? [] };
  if (place !== null) await askPermission(trial, dialog);
  const found = await (place === null ? untried(trial) : tryAtService(trial)).catch(async (error: unknown) => {
    throw error instanceof Failure && place !== null ? await output.failure(error, given, source) : error;
  });
  const { proposal, requests } = found;
  const notes = [...source.notes, ...proposal.notes].map(withoutEnvironment);
  if (proposal.operations.length === 0) {
    await output.leaveDraft(found.given, source, notes);
    return { ...empty, file: output.path, requests, notes };
  }
  const operations: ProposedOperation[] = [];
  for (const operation of proposal.operations)
    operations.push(requests === 0 ? operation : await dialog.outcome(operation));
  const accepted = { ...proposal, operations, notes, findings: proposal.findings.map(withoutEnvironment) };
  await output.save(targetText(found.given, accepted, partial?.text));
  const effects = `${proposal.effects.isOff ? "no effects" : "effects"}: ${proposal.effects.seen}`;
  return {
    isStarted,
    file: output.path,
    requests,
    operations: operations.map(({ line }) => line),
    findings: accepted.findings,
    notes: [...accepted.findings.map((one) => `FOUND ${one}`), ...notes, ...(given.own?.["effects"] ? [] : [effects])],
    additions: additionsTo(found.given, accepted),
  };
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
  return { given, proposal: untriedProposal(candidates), requests: 0 };
}
