/**
 * Implements `idemproof init`: finds the service and its operations, tries them, and writes a target file. After a
 * failure, it writes a draft instead.
 */

import { readFile } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { Failure } from "../core/fail.ts";
import { looksScheduled } from "../http/samples/route-words.ts";
import { oneLine } from "../http/shown-response.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import { ProjectFiles } from "../service/source/project-files.ts";
import { readyPathsIn } from "../service/source/routes.ts";
import { mapIn, valueIn } from "../target-file/file-value.ts";
import { type Arguments, argumentsOf } from "./arguments.ts";
import { Dialog } from "./dialog.ts";
import { GivenSecrets } from "./given-secrets.ts";
import { keyNamesIn, webhookPaths } from "./guessing/code-hints.ts";
import { withWebhooksApart } from "./guessing/found-webhooks.ts";
import { handlersIn } from "./guessing/handlers.ts";
import { withKeyless } from "./guessing/keyless-candidates.ts";
import { keyHeadersOf } from "./guessing/own-key.ts";
import { withReadme } from "./guessing/readme.ts";
import { withSecondSource } from "./guessing/second-source.ts";
import type { HandOver } from "./hand-over.ts";
import { isPlainInit, offerJourney } from "./journey-offer.ts";
import { withJourneys } from "./journeys/journey-start.ts";
import { runsTest, wantsJourneys } from "./journeys/wanted-journeys.ts";
import type { InitSource } from "./operations/choices.ts";
import { initCommands } from "./operations/commands.ts";
import { initOperations } from "./operations/operations.ts";
import { foundSource, initSource, webhookRoute } from "./operations/source.ts";
import { withStart } from "./operations/trial.ts";
import { checkInitOptions, type InitOptions, unsavedWords } from "./options.ts";
import { Output } from "./output.ts";
import { commandNamesIn } from "./partial.ts";
import type { Given } from "./proposal/proposal.ts";
import { isDraft } from "./proposal/target-text.ts";
import { givenWrites } from "./recorded.ts";
import { repositoryNotes } from "./repository.ts";
import type { Invocation, Session } from "./session.ts";
import { confirmStart } from "./start/confirmation.ts";
import { databaseChecks } from "./start/database-check.ts";
import { checkOrigin, isVacant, withOtherProgram } from "./start/origin.ts";
import { placeOf } from "./start/place.ts";
import { serviceOf } from "./start/project.ts";
import type { Service } from "./start/service.ts";
import { NOTHING_SEEN, type Summary, summaryText, unsetVariables } from "./summary.ts";
import { initDeliveries, initFoundWebhooks } from "./webhooks/deliveries.ts";
import { addWorkflow, finishedFileOf } from "./workflow/only-workflow.ts";

const EXAMPLE_URL = "http://localhost:3000";
const NO_SOURCE: InitSource = { candidates: [], caller: { headers: {} }, origin: null, notes: [] };
const NO_PROJECT =
  "found no service in this folder, expected a package.json, requirements.txt, pyproject.toml, go.mod, pom.xml, build.gradle, Procfile, or compose file of one: run init in its folder, or add --start '<command>'";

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
  const safe = await secrets.outOfOptions(options);
  const { summary: found, output, isStarted } = await initWith(words, safe, { dialog, secrets, handOver });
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
  if (options.recordCommand === undefined) {
    const hasTest = Object.values(mapIn(given.partial?.value, ["journeys"])).some(runsTest);
    if (options.recordVariable !== undefined && !hasTest)
      throw new Failure("usage", "found --record-variable without --record-command, expected --record-command too");
    // If a draft remains from a failed test, --record-port names that test's port, and starts no new recording.
    if (options.record && options.recordPort !== undefined && hasTest && isDraft(given.partial?.text ?? ""))
      return initWith(words, { ...options, record: false }, context);
  }
  const again = [...(given.traffic?.words ?? []), ...unsavedWords(options)];
  const output = await Output.at(options.output, given.partial, again);
  // A draft needs the notes too, so they are printed after a failure as well.
  using _notes = { [Symbol.dispose]: () => secrets.printNotesOn(output.path) };
  // Given only a request, and neither a terminal nor --yes, `init` starts nothing and writes an untested file.
  const mayStart = !given.namesRequest || given.traffic !== null || dialog.mayAllow;
  const maySearch = mayStart && (!given.namesService || (await isVacant(given, options)));
  const found = await serviceOf(options, given.partial, output.path, maySearch, givenWrites(given));
  const service = found && secrets.outOfService(found);
  const chosen = service !== null && isPlainInit(given, options) ? await offerJourney(dialog) : null;
  if (chosen !== null) return initWith(chosen.words, { ...options, ...chosen.options }, context);
  const invocation = { options, output, dialog, handOver };
  const isWanted = service !== null && wantsJourneys(given, options);
  const journeys = isWanted ? await withJourneys(basicsOf(given.partial, output), given, service, invocation) : null;
  if (typeof journeys === "string")
    process.stderr.write(`${withoutEnvironment(oneLine(`init writes operations, and no journey. ${journeys}`))}\n`);
  const summary = journeys === null || typeof journeys === "string" ? await init(given, service, invocation) : journeys;
  return { summary, output, isStarted: service !== null };
}

function basicsOf(partial: Arguments["partial"], { path }: Output): Given {
  return {
    name: String(partial?.value["name"] ?? nameOf(path)),
    place: { urls: [EXAMPLE_URL] },
    caller: NO_SOURCE.caller,
    directory: dirname(resolve(path)),
    ...(partial && { own: partial.value }),
  };
}

async function init(words: Arguments, service: Service | null, invocation: Invocation): Promise<Summary> {
  const { options, output, dialog } = invocation;
  const { partial, payloads, traffic } = words;
  const namesRequest = words.namesRequest && traffic === null;
  const isAsked =
    namesRequest && payloads.length === 0 && !(service !== null && needsSetup(words, options, service.project.files));
  const asked = isAsked ? await initSource(words, options, service !== null, dialog) : NO_SOURCE;
  const { route, origin = asked.origin } = payloads.length > 0 ? webhookRoute(words, options) : {};
  const { problem, ...place } = placeOf(options, partial, service, origin, output.path) ?? {};
  const isTried = "place" in place;
  if (!isTried && !namesRequest) throw new Failure("usage", traffic ? NO_PROJECT : `${NO_PROJECT} or --url <url>`);
  if (!isTried && options.database !== undefined)
    throw new Failure("usage", "found --database without --url or --start, expected one of them too");
  const given: Given = { ...basicsOf(partial, output), ...place, caller: asked.caller };
  const notes = service?.notes ?? [];
  const drafted = { ...asked, notes: [...notes, ...asked.notes] };
  const obstacle = asked.problem ?? problem;
  if (obstacle !== undefined) throw await output.failure(new Failure("usage", obstacle), given, drafted);
  if (isAsked && asked.candidates.length === 0) return { ...NOTHING_SEEN, file: null, notes: drafted.notes };
  if (options.compose !== undefined && !namesRequest && !dialog.mayAllow) {
    await output.leaveDraft(given, drafted, notes);
    return { ...NOTHING_SEEN, file: output.path, notes, needsRequest: true };
  }
  if (origin !== null && service?.title !== undefined)
    process.stderr.write(`nothing listens at ${origin}, so init starts this project and sends the request to it\n`);
  const isAtOrigin = origin !== null && service === null && !(options.url ?? partial?.value["urls"]);
  if (isAtOrigin && asked.candidates[0]) checkOrigin(given.name, origin, asked.candidates[0].line, options);
  if (service !== null) await confirmStart(given, service, drafted, invocation, partial);
  const project = service?.project ?? { files: new ProjectFiles("."), stack: null };
  const checkOf = databaseChecks(given, project, options, dialog);
  const attempt = (one: Given, from: Arguments) => {
    const session = { ...invocation, files: project.files, check: checkOf(one), isTried };
    if (payloads.length > 0) return initDeliveries(one, payloads, route, session);
    const source = { words: from, asked: isAsked && from === words ? asked : null };
    return initRequests(one, { ...source, drafted, notes: [...notes, ...(one.notes ?? [])] }, session);
  };
  if (service !== null) return withSecondSource(given, words, service, invocation, attempt);
  return attempt(given, words).catch((error: unknown) => {
    throw isAtOrigin ? withOtherProgram(error, origin) : error;
  });
}

interface Started {
  readonly words: Arguments;
  /** The requests and notes that go into the draft if `init` fails. */
  readonly drafted: InitSource;
  /** The requests that the user gave, or null if `init` has to find some. */
  readonly asked: InitSource | null;
  readonly notes: readonly string[];
  /** If true, tries only the user's requests, and treats none of them as a webhook. */
  readonly isPlain?: boolean;
}

async function initRequests(given: Given, started: Started, session: Session): Promise<Summary> {
  const { words, drafted, asked, notes } = started;
  const { options, output, files, check } = session;
  const isAsked = asked !== null;
  const found = isAsked
    ? asked
    : await foundSource(given, files, words, session).catch(async (error: unknown) => {
        throw error instanceof Failure
          ? await output.failure(error, given, drafted)
          : await output.interrupted(error, given, drafted);
      });
  const hooks = isAsked && !("dependencies" in given.place) ? [] : webhookPaths(files, "stripe");
  const all = isAsked && !started.isPlain ? withReadme(found, given, files) : found;
  const source = withWebhooksApart({ ...all, notes: [...notes, ...all.notes] }, files);
  const known = { ...withCaller(given, source, files), keyNames: keyNamesIn(files) };
  const [first, ...others] = withKeyless(source.candidates, files, given);
  if (first === undefined && source.webhooks?.length)
    return initFoundWebhooks(given, source, session).catch((error) => {
      // The user's request failed as a webhook, so retry it as an ordinary operation.
      if (!isAsked || !(error instanceof Failure) || error.code !== "usage") throw error;
      return initRequests(given, { ...started, isPlain: true }, session);
    });
  const readyPaths = [...(source.readyPaths ?? []), ...readyPathsIn(files)];
  if (source.problem !== undefined || first === undefined) {
    if (!words.namesRequest && words.traffic === null && commandNamesIn(given.own).length > 0)
      return initCommands(known, notes, session, readyPaths);
    const failure = new Failure("usage", source.problem ?? "found no request that writes", { cause: source.cause });
    throw await output.failure(failure, known, source);
  }
  const trial = {
    given: known,
    candidates: [first, ...others] as const,
    options,
    readyPaths,
    webhookPaths: hooks,
    isInstalled: !isAsked,
    files,
    check,
  };
  return initOperations(trial, source, session).catch(async (error: unknown) => {
    throw await output.interrupted(error, known, source);
  });
}

/** Whether the requests act on objects that must be created first. `init` then needs the service's other routes. */
function needsSetup({ words }: Arguments, { request = [], body }: InitOptions, files: ProjectFiles): boolean {
  const isScheduled = (path: string) =>
    body === undefined && looksScheduled(path) && handlersIn(files)(path).code !== "";
  const paths = request.map((line) => line.replace(/^\s*\w+ +/, ""));
  return words.length === 0 && paths.some((path) => path.includes("/{") || isScheduled(path));
}

/** Adds credentials: the users that `init` signed up, or else the service's API key if `init` chose its value. */
function withCaller(given: Given, { caller, users }: InitSource, files: ProjectFiles): Given {
  const seed = [valueIn(given.place, ["start", "seed"]), users?.seed].filter(Boolean).join(" &&\n");
  if (users) return withStart({ ...given, caller, callers: users.callers }, { seed });
  const hasOwn = "login" in caller || Object.keys(mapIn(caller, ["headers"])).length > 0;
  return { ...given, caller: hasOwn ? caller : { headers: keyHeadersOf(mapIn(given.place, ["start", "env"]), files) } };
}

function nameOf(output: string): string {
  return (
    basename(dirname(resolve(output)))
      .replaceAll(/[^A-Za-z0-9._-]/g, "-")
      .replace(/^[^A-Za-z0-9]+/, "") || "service"
  );
}
