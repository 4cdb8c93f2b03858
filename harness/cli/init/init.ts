/** `idemproof init`: proposes a target file, tries it at the service if there is one, and writes it. */
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { Command } from "commander";
import { labArguments } from "../../api/backends.ts";
import { ownCommand } from "../../api/own-command.ts";
import { counted } from "../../core/counted.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { oneLine } from "../../detect/client.ts";
import { additionsTo } from "../../detect/proposal/additions.ts";
import { draftTarget } from "../../detect/proposal/draft.ts";
import type { ProposedOperation } from "../../detect/proposal/proposal.ts";
import { type Candidates, untriedProposal } from "../../detect/proposal/propose.ts";
import { targetText } from "../../detect/proposal/target-text.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { Dialog } from "./init-dialog.ts";
import { addInitOptions, checkInitOptions, databaseOf, type InitOptions, startOf } from "./init-options.ts";
import { initSource } from "./init-source.ts";
import { type Findings, tryAtService } from "./init-trial.ts";
import type { InitSource } from "./init-wishes.ts";

interface Summary {
  /** Null: no operation needs a key. */
  readonly file: string | null;
  readonly requests: number;
  readonly operations: readonly string[];
  readonly notes: readonly string[];
  readonly additions: readonly string[];
}

const EXAMPLE_URL = "http://localhost:3000";

export function initCommand(): Command {
  return addInitOptions(
    new Command("init").argument(
      "[source...]",
      "an OpenAPI document, the URL of an operation, or -- and a whole curl command",
    ),
  ).action(async (words: readonly string[], options: InitOptions) => {
    const summary = await init(words, options);
    process.stdout.write(
      `${withoutEnvironment(options.json ? JSON.stringify(summary, null, 2) : asText(summary, options))}\n`,
    );
  });
}

async function init(words: readonly string[], options: InitOptions): Promise<Summary> {
  const { output } = options;
  checkInitOptions(options);
  if (existsSync(resolve(output)))
    throw new Failure("usage", `${output} exists, and is not replaced: name another file with --output`);
  using dialog = new Dialog(options.yes ?? false);
  const source = await initSource(words, options, dialog);
  const [first, ...others] = source.candidates;
  const nothing = { file: null, requests: 0, operations: [], notes: source.notes, additions: [] };
  if (first === undefined) return nothing;
  const { given, proposal, requests } = await findingsOn(source, [first, ...others], options, dialog);
  const notes = [...source.notes, ...proposal.notes];
  if (proposal.operations.length === 0) return { ...nothing, requests, notes };
  const operations: ProposedOperation[] = [];
  for (const operation of proposal.operations)
    operations.push(requests === 0 ? operation : await dialog.outcome(operation));
  const accepted = { ...proposal, operations, notes: notes.map(withoutEnvironment) };
  await save(output, targetText(given, accepted));
  return {
    file: output,
    requests,
    operations: operations.map(({ line }) => line),
    notes: [...notes, `${proposal.effects.isOff ? "no effects" : "effects"}: ${proposal.effects.seen}`],
    additions: additionsTo(given, accepted),
  };
}

async function findingsOn(
  { caller, origin }: InitSource,
  candidates: Candidates,
  options: InitOptions,
  dialog: Dialog,
): Promise<Findings> {
  const name =
    basename(dirname(resolve(options.output)))
      .replaceAll(/[^A-Za-z0-9._-]/g, "-")
      .replace(/^[^A-Za-z0-9]+/, "") || "service";
  const urls = options.url ?? (origin === null ? null : [origin]);
  const place = options.start !== undefined ? { start: startOf(options, options.ready ?? "GET /") } : urls && { urls };
  if (place !== null) return tryAtService({ name, place, caller }, candidates, options, dialog);
  if (options.database !== undefined)
    throw new Failure("usage", "found --database without --url or --start, expected one of them too");
  const given = { name, place: { urls: [EXAMPLE_URL] }, caller };
  // Finds mistakes in the options. Credentials need not be in the environment before a run.
  draftTarget({ ...given, caller: {} }, candidates[0].samples[0], { placement: candidates[0].key });
  return { given, proposal: untriedProposal(candidates), requests: 0 };
}

async function save(output: string, text: string): Promise<void> {
  try {
    await mkdir(dirname(output), { recursive: true });
    await writeFile(output, text, { flag: "wx" });
  } catch (error) {
    throw new Failure("usage", `${output} cannot be written (${messageOf(error)}): name another file with --output`, {
      cause: error,
    });
  }
}

function asText({ file, requests, operations, notes, additions }: Summary, options: InitOptions): string {
  if (file === null) return [...notes.map(oneLine), "wrote no file: there is no key to test"].join("\n");
  const lab =
    options.start !== undefined && options.database !== undefined
      ? labArguments({ database: databaseOf(options) })
      : [];
  const words = [file, "--quick", ...lab, ...(options.allowHost ?? []).flatMap((host) => ["--allow-host", host])];
  return [
    ...notes.map(oneLine),
    `wrote ${file} with ${counted(operations.length, "operation")} after ${counted(requests, "request")}`,
    `next: ${ownCommand()} ${words.map(shellWord).join(" ")}`,
    "three additions to the file let a run check more:",
    ...additions.map((addition, index) => `  ${index + 1}. ${addition}`),
  ].join("\n");
}
