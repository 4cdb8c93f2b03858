/**
 * Implements `idemproof init`: finds the service, tries its requests, and writes a target file. After a failure, it
 * writes a draft instead.
 */

import { readFile } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { Failure } from "../core/fail.ts";
import { oneLine } from "../http/shown-response.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import { ProjectFiles } from "../service/source/project-files.ts";
import { mapIn } from "../target-file/file-value.ts";
import { type Arguments, argumentsOf, requestsOf, withoutAddress } from "./arguments.ts";
import { Dialog } from "./dialog.ts";
import { requestsInDraft } from "./draft-marks.ts";
import { GivenSecrets } from "./given-secrets.ts";
import type { HandOver } from "./hand-over.ts";
import { isPlainInit, offerJourney } from "./journey-offer.ts";
import { withJourneys } from "./journeys/journey-start.ts";
import { forJourneys } from "./journeys/journey-variables.ts";
import { hasForeignStore, journeysOf, runsTest, wantsJourneys } from "./journeys/wanted-journeys.ts";
import { initOperations } from "./operations/operations.ts";
import { checkInitOptions, databaseOf, type InitOptions, unsavedWords } from "./options.ts";
import { Output } from "./output.ts";
import type { Given } from "./proposal/proposal.ts";
import { isDraft } from "./proposal/target-text.ts";
import { givenWrites } from "./recorded.ts";
import { madeUpText } from "./recovery/made-up-values.ts";
import { withObservation } from "./recovery/observation.ts";
import { repositoryNotes } from "./repository.ts";
import { sourceOf } from "./requests/source.ts";
import type { Invocation } from "./session.ts";
import { confirmStart } from "./start/confirmation.ts";
import { databaseChecks } from "./start/database-check.ts";
import { checkOrigin, isVacant, withOtherProgram } from "./start/origin.ts";
import { placeOf } from "./start/place.ts";
import { serviceOf } from "./start/project.ts";
import type { Service } from "./start/service.ts";
import { NOTHING_SEEN, type Summary, summaryText, unsetVariables } from "./summary.ts";
import { addWorkflow, finishedFileOf } from "./workflow/only-workflow.ts";

const EXAMPLE_URL = "http://localhost:3000";
const UNTRIED = `init found no service to start, and sent no request: write its address in place of ${EXAMPLE_URL}`;
const NO_PROJECT =
  "found no service in this folder, expected a package.json, requirements.txt, pyproject.toml, go.mod, pom.xml, build.gradle, Procfile, Makefile, or compose file of one: run init in its folder, or add --start '<command>'";

/**
 * Runs `init` and prints its summary. Resolves to the path of the target file, or to null if no file was completed and
 * tried.
 */
export async function initAndPrint(
  words: readonly string[],
  options: InitOptions,
  handOver?: HandOver,
): Promise<string | null> {
  checkInitOptions(options);
  const finished = await finishedFileOf(words, options);
  if (finished !== null) {
    const summary: Summary = { ...NOTHING_SEEN, file: finished.path, notes: await addWorkflow(finished) };
    const text = options.json ? JSON.stringify(summary, null, 2) : summary.notes.map(oneLine).join("\n");
    process.stdout.write(`${text}\n`);
    return null;
  }
  // Copies the environment first, because `init` adds variables for the given credentials while it tries the service.
  const env = { ...process.env };
  using dialog = new Dialog(options.yes ?? false);
  const secrets = new GivenSecrets();
  const plain = withoutAddress(words, options);
  const safe = await secrets.outOfOptions(plain.options);
  const { summary: found, output, isStarted } = await initWith(plain.words, safe, { dialog, secrets, handOver });
  const isDone = found.file !== null && (found.journeys ?? found.operations).length > 0;
  const written = isDone ? await readFile(output.path, "utf8") : "";
  const offers = isDone ? await repositoryNotes(output.path, written, options.ci ?? false, dialog) : [];
  const variables = unsetVariables(written, env);
  const summary = { ...found, notes: [...found.notes, ...offers], ...(variables.length > 0 && { variables }) };
  const text = options.json && !handOver ? JSON.stringify(summary, null, 2) : summaryText(summary, options, isStarted);
  // With `--run`, stdout is reserved for the report.
  (handOver ? process.stderr : process.stdout).write(`${withoutEnvironment(text)}\n`);
  if (found.refusal !== undefined)
    throw new Failure("not-ready", withoutEnvironment(`${found.refusal}\n  ${found.advice}`));
  if (!isDone && !found.needsRequest)
    throw new Failure(
      "usage",
      "no route can be tested: name one that writes with --request, or give your test to --record-command",
    );
  return isDone && (isStarted || found.requests > 0) ? output.path : null;
}

interface Outcome {
  readonly summary: Summary;
  readonly output: Output;
  readonly isStarted: boolean;
}

async function initWith(
  words: readonly string[],
  options: InitOptions,
  context: { readonly dialog: Dialog; readonly secrets: GivenSecrets; readonly handOver: HandOver | undefined },
): Promise<Outcome> {
  const { dialog, secrets, handOver } = context;
  const given = await argumentsOf(words, options);
  const drafted = given.namesRequest || given.traffic !== null ? null : requestsInDraft(given.partial?.text);
  if (drafted !== null) return initWith([...words, ...drafted.words], { ...drafted.options, ...options }, context);
  if (options.recordCommand === undefined) {
    const hasTest = Object.values(mapIn(given.partial?.value, ["journeys"])).some(runsTest);
    if (options.recordVariable !== undefined && !hasTest)
      throw new Failure("usage", "found --record-variable without --record-command, expected --record-command too");
    // If a draft remains from a failed test, --record-port names that test's port, and starts no new recording.
    if (options.record && options.recordPort !== undefined && hasTest && isDraft(given.partial?.text ?? ""))
      return initWith(words, { ...options, record: false }, context);
  }
  const again = [...(given.traffic?.words ?? []), ...unsavedWords(options)];
  const output = await Output.at(options.output, given.partial, again, requestsOf(given, options));
  // A draft needs the notes too, so they are printed after a failure as well.
  using _notes = { [Symbol.dispose]: () => secrets.printNotesOn(output.path) };
  const maySearch = (options.url ?? given.partial?.value["urls"]) === undefined && (await isVacant(options.origin));
  const found = await serviceOf(options, given.partial, output.path, maySearch, givenWrites(given, options));
  const service = found && secrets.outOfService(found);
  const chosen = service !== null && isPlainInit(given, options) ? await offerJourney(dialog) : null;
  if (chosen !== null) return initWith(chosen.words, { ...options, ...chosen.options }, context);
  const summary = await init(given, service, { options, output, dialog, handOver });
  return { summary, output, isStarted: service !== null };
}

async function init(words: Arguments, found: Service | null, invocation: Invocation): Promise<Summary> {
  const { options, output } = invocation;
  if (found === null) return initUnstarted(words, invocation);
  const { partial } = words;
  const placed = (one: Service) => ({ ...basicsOf(partial, output), ...placeOf(options, partial, one, output.path) });
  const lean = wantsJourneys(words, options) ? forJourneys(found, options) : null;
  const isForeign = lean !== null && partial?.value["journeys"] === undefined && hasForeignStore(placed(lean), options);
  if (isForeign)
    process.stderr.write("init writes operations, and no journey. A run cannot restore every store of this service\n");
  const service = lean === null || isForeign ? found : lean;
  const { problem, ...plain } = placed(service);
  const { files } = service.project;
  const source = await sourceOf(words, options, files, undefined);
  const caller = { headers: source.choices.headers };
  const given = { ...plain, caller, ...(service === lean && { journeys: journeysOf(plain, options) }) };
  if (problem !== undefined) throw await output.failure(new Failure("usage", problem), given, service.notes);
  if (source.plan?.requests.length === 0 && words.document === null)
    return { ...NOTHING_SEEN, file: null, notes: source.plan.notes };
  if (options.compose !== undefined && !words.namesRequest && words.traffic === null && !invocation.dialog.mayAllow) {
    await output.leaveDraft(given, service.notes);
    return { ...NOTHING_SEEN, file: output.path, notes: service.notes, needsRequest: true };
  }
  if (options.origin !== undefined && service.title !== undefined)
    process.stderr.write(
      `nothing listens at ${options.origin}, so init starts this project and sends the request to it\n`,
    );
  const samples = source.plan?.requests.map(({ variants }) => variants[0]) ?? [];
  await confirmStart(given, service, samples, invocation, partial);
  const checkOf = databaseChecks(given, service.project, options, invocation.dialog);
  const attempt = (one: Given): Promise<Summary> => {
    const session = { ...invocation, files, check: checkOf(one), isTried: true };
    if (invocation.handOver) invocation.handOver.madeUpText = madeUpText(one, service);
    const notes = [...service.notes, ...(one.notes ?? [])];
    return (service === lean ? withJourneys : initOperations)(one, words, source, notes, session);
  };
  return withObservation(given, service, output, attempt, () => samples);
}

/** Writes operations for a service that already runs. Without an address, it writes them untried. */
async function initUnstarted(words: Arguments, invocation: Invocation): Promise<Summary> {
  const { options, output, dialog } = invocation;
  const place = placeOf(options, words.partial, null, output.path);
  if (words.traffic !== null) throw new Failure("usage", NO_PROJECT);
  if (place === null && !words.namesRequest) throw new Failure("usage", `${NO_PROJECT} or --url <url>`);
  if (place === null && options.database !== undefined)
    throw new Failure("usage", "found --database without --url or --start, expected one of them too");
  databaseOf(options, false);
  const given: Given = { ...basicsOf(words.partial, output), ...place };
  const project = { files: new ProjectFiles("."), stack: null };
  const source = await sourceOf(words, options, project.files, [given.place["urls"]].flat().map(String));
  const [first] = source.plan?.requests ?? [];
  if (source.plan !== null && first === undefined && words.document === null)
    return { ...NOTHING_SEEN, file: null, notes: source.plan.notes };
  const origin = (options.url ?? words.partial?.value["urls"]) === undefined ? options.origin : undefined;
  if (origin !== undefined && first !== undefined) checkOrigin(given.name, origin, first.line, options);
  const check = databaseChecks(given, project, options, dialog)(given);
  const session = { ...invocation, files: project.files, check, isTried: place !== null };
  const notes = place === null ? [UNTRIED] : [];
  return initOperations(given, words, source, notes, session).catch((error: unknown) => {
    throw origin === undefined ? error : withOtherProgram(error, origin);
  });
}

function basicsOf(partial: Arguments["partial"], { path }: Output): Given {
  return {
    name: String(partial?.value["name"] ?? nameOf(path)),
    place: { urls: [EXAMPLE_URL] },
    caller: { headers: {} },
    directory: dirname(resolve(path)),
    ...(partial && { own: partial.value }),
  };
}

function nameOf(output: string): string {
  return (
    basename(dirname(resolve(output)))
      .replaceAll(/[^A-Za-z0-9._-]/g, "-")
      .replace(/^[^A-Za-z0-9]+/, "") || "service"
  );
}
