/**
 * Retries after a failed start or request, with a change that the failure suggests, such as a different port, a
 * variable, or a header.
 */

import { readFile } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { asFailure, Failure, gotServerError, isUnauthorized } from "../../core/fail.ts";
import { distinct, ranked, type Sample } from "../../http/samples/sample.ts";
import { OtherPort } from "../../service/replicas/other-port.ts";
import { blamedVariables } from "../../service/start/blamed-variables.ts";
import { takenPortIn } from "../../service/start/likely-fix.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Output } from "../output.ts";
import { STRIPE_BY_HOST } from "../project/dependencies.ts";
import { hasStripeKey } from "../project/settings/variables.ts";
import type { Given } from "../proposal/proposal.ts";
import { unseenDatabaseOf } from "../start/database-check.ts";
import { READY_MS } from "../start/place.ts";
import type { Service } from "../start/service.ts";
import { askedHeaders, askedVariables, loggedVariables } from "./asked-for.ts";
import { afterFirstError, errorLine, isSameError, isSameFailure, isSetback } from "./first-error.ts";
import { keepsGivenValues } from "./given-values.ts";
import { retractions } from "./guesses.ts";
import { addressLeads } from "./invented-addresses.ts";
import { type Change, causesOf, changed, type Lead, outputOf, testOf, withVariables } from "./lead.ts";
import { ASKED_FOR, madeUpText } from "./made-up-values.ts";
import { errorsOf, mayCureSuite, namesAddition, namesVariable } from "./named-cause.ts";
import { evidentLeads, lastLeads } from "./other-plans.ts";
import { ownTokens } from "./own-token.ts";
import { portMoves, provenMove } from "./port-moves.ts";
import { rateLimitLeads } from "./rate-limit.ts";
import { secretLeads } from "./secrets.ts";
import { callLeads, unansweredOf } from "./unanswered.ts";
import { choiceLeads, variableLeads, withheldLeads, withheldText } from "./variable-leads.ts";

/** Limits the tries, because each needs a start of the service. */
const TRIES_MAX = 16;
const PORT = "port";

/** The start timeout after an earlier start timed out. It is extended while a start makes progress. */
const SHORT_READY_MS = 20_000;

/**
 * `attempt` writes a draft when it fails. A change is kept only if it fixed the failure that suggested it. `recorded`
 * returns the user's requests.
 */
export async function withObservation<Result>(
  first: Given,
  service: Service,
  output: Output,
  attempt: (given: Given) => Promise<Result>,
  recorded: () => readonly Sample[],
): Promise<Result> {
  let wasLate = false;
  const timed = (given: Given): Promise<Result> => {
    const isShort =
      wasLate && valueIn(given.place, ["start", "readyMs"]) === READY_MS && !valueIn(given.own, ["start", "readyMs"]);
    return attempt(isShort ? { ...given, shortReadyMs: SHORT_READY_MS } : given).catch((error: unknown) => {
      wasLate ||= isLate(error);
      throw error;
    });
  };
  const failure = await withChanges(first, service, output, timed, recorded).then((result) => ({ result }), asFailure);
  if (!(failure instanceof Failure)) return failure.result;
  const { plain, ...rest } = first;
  if (failure.code === "usage" && failure.refusal === undefined) throw failure;
  if (plain === undefined || service.plain === undefined || isDeepStrictEqual(plain.place, first.place)) throw failure;
  if (!namesAddition(failure, first, plain)) throw failure;
  const draft = await readFile(output.path, "utf8").catch(() => "");
  process.stderr.write(`that failed, so init tries only your options, without the steps and variables that it found\n`);
  const notes = ["the service failed with the steps and variables that init found, so the file has only your options"];
  return withChanges({ ...rest, ...plain, notes }, service.plain, output, timed, recorded).catch(async (error) => {
    if (error instanceof Failure && draft !== "") await output.save(draft);
    throw error instanceof Failure ? failure : error;
  });
}

interface Open {
  readonly failure: Failure;
  readonly draft: string;
  readonly base: Given;
  /** The titles of the changes that are already applied to `base`. */
  readonly kept: readonly string[];
  readonly left: (Change & { lead: Lead })[];
}

async function withChanges<Result>(
  first: Given,
  service: Service,
  output: Output,
  attempt: (given: Given) => Promise<Result>,
  recorded: () => readonly Sample[],
): Promise<Result> {
  let given = first;
  let firstFailure: Failure | undefined;
  let open: Open | undefined;
  let tried: Lead | undefined;
  let titles: readonly string[] = [];
  const subjects = new Set<string>();
  const earlier: Given[] = [];
  for (let tries = 1; ; tries += 1) {
    const failure = await attempt(given).then((result) => ({ result }), asFailure);
    if (!(failure instanceof Failure)) return failure.result;
    firstFailure ??= failure;
    earlier.push(given);
    const leads = [
      ...rateLimitLeads(failure, given, service.project.files),
      ...callLeads(failure, given, service.project.files),
      ...(await addressLeads(failure, given, service)),
      ...evidentLeads(failure, given, service),
      ...secretLeads(failure, given, service.project, recorded()),
      ...choiceLeads(failure, given),
      ...withheldLeads(failure, given, service),
      ...[leadOf(failure, given, service) ?? []].flat(),
      ...variableLeads(failure, given, service),
      ...lastLeads(failure, given, service),
    ];
    // `init` is stuck if the same failure occurs again and `leads` has no new fix for it. A repeat alone is not enough,
    // because one failure may need two fixes in turn, such as adding a secret and then making it longer.
    const isStuck = open && isSameFailure(failure, open.failure) && leads.every(({ subject }) => subjects.has(subject));
    for (const { subject } of leads) subjects.add(subject);
    const isSolved =
      !isStuck && !leads.some(({ subject }) => subject === tried?.subject) && !tried?.isUnsolved?.(failure);
    const isLateAgain =
      open !== undefined && isLate(failure) && isLate(open.failure) && isSameError(failure, open.failure);
    if (open === undefined || (isSolved && !isLateAgain && !isSetback(open.failure, failure))) {
      const draft = await readFile(output.path, "utf8").catch(() => "");
      const left = leads
        .flatMap((lead) => lead.changes.map((change) => ({ ...change, lead })))
        .filter((one) => keepsGivenValues(one.given) && mayCureSuite(failure, given, one.given))
        .filter((one) => !returnsToEarlierTry(one.given, earlier));
      if (open !== undefined && isRepaired(tried, open.failure, failure)) [firstFailure, titles] = [failure, []];
      open = {
        failure,
        draft,
        base: given,
        kept: titles,
        left: distinct(
          ranked(left, (one) => stillMissing(failure, one.given)),
          (one) => [one.given.place, one.given.headers],
        ),
      };
    }
    const proven = provenMove(mapIn(open.base.place, ["start"]), otherPortOf(failure) ?? "");
    const move = proven && changed(open.base, proven.title, proven.start, "moves the port");
    const next = move && keepsGivenValues(move.given) ? { ...move, lead: tried } : open.left.shift();
    if (next === undefined || tries === TRIES_MAX || isLateAgain) {
      if (open.draft !== "") await output.save(open.draft);
      process.stderr.write(
        withheldText(open.failure, open.base, service) +
          (open.failure.step === "install" ? "" : madeUpText(open.base, service)),
      );
      throw afterFirstError(firstFailure, open.failure, open.kept);
    }
    tried = next.lead;
    titles = [...open.kept, next.title];
    if (failure === open.failure && failure.log !== undefined) process.stderr.write(`${errorLine(failure)}\n`);
    process.stderr.write(
      `${tried?.subject === PORT ? "the service does not listen on its ${port}" : (tried?.why ?? "that failed")}, so init tries ${next.title}\n`,
    );
    const installs = [open.base, given, next.given].map(({ place }) => valueIn(place, ["start", "install"]));
    const triedVariables = [mapIn(given.place, ["start", "env"]), ...(given.triedVariables ?? [])];
    given = { ...next.given, triedVariables, isInstalled: new Set(installs).size === 1 };
  }
}

/** Whether `next` goes back to settings that have already failed, as when one fix adds what another fix removed. */
function returnsToEarlierTry(next: Given, earlier: readonly Given[]): boolean {
  const isSame = (one: Given | undefined) => isDeepStrictEqual([one?.place, one?.headers], [next.place, next.headers]);
  return !isSame(earlier.at(-1)) && earlier.some(isSame);
}

/**
 * Whether the service now gets further, and not because `init` left something out. Reporting its earlier error would
 * then mislead.
 */
function isRepaired(lead: Lead | undefined, earlier: Failure, later: Failure): boolean {
  if (lead?.subject === PORT || (unansweredOf(earlier) && !unansweredOf(later))) return true;
  return (
    earlier.service?.at === "start" && later.service?.at !== "start" && later.step === undefined && !lead?.isRetraction
  );
}

/** The number of variables that the error blames and that this change would leave unset. */
function stillMissing({ log }: Failure, { place }: Given): number {
  return blamedVariables(log).filter((name) => valueIn(place, ["start", "env", name]) === undefined).length;
}

function isLate(error: unknown): boolean {
  return causesOf(error).some(({ service }) => service?.isLate);
}

function leadOf(failure: Failure, given: Given, service: Service): Lead | null {
  const { project } = service;
  const start = mapIn(given.place, ["start"]);
  const text = outputOf(failure);
  if ("compose" in start) return null;
  if (failure.step === "install" || unseenDatabaseOf(failure)?.isRunning) return guessLead(failure, given, service);
  const moved = failure.blocks
    .flatMap(({ variable }) => variable ?? [])
    .find(({ name }) => !(name in mapIn(start, ["env"])));
  if (moved !== undefined) {
    const change = withVariables(
      given,
      moved.name,
      { [moved.name]: moved.value },
      "keeps the service's files in the run",
    );
    return { subject: moved.name, changes: [change] };
  }
  const port = otherPortOf(failure) ?? (failure.service?.replica === 0 ? takenPortIn(text) : undefined);
  if (port !== undefined) {
    const moves = portMoves(start, port, project.files);
    const changes = moves.map((one) => changed(given, one.title, one.start, "moves the port"));
    // The changed command may exit because of an unknown argument.
    const isUnsolved = (next: Failure) => next.service?.replica === 0 || next.step === "install";
    return { subject: PORT, changes, isUnsolved };
  }
  // Consider only refusals of requests that `init` built, because it cannot add a header to other requests.
  const refusal = failure.refusal?.of === "first" || failure.refusal?.of === "setup" ? failure.refusal : undefined;
  const { status = 0, shown = "" } = refusal ?? {};
  const headers = status >= 400 && status < 500 ? askedHeaders(shown) : [];
  const wantsToken = status === 401 || (status === 403 && /token/i.test(shown));
  const header = headers[0]?.[0] ?? (wantsToken ? "authorization" : undefined);
  // Add the header only if the user has not set it.
  if (header !== undefined && !JSON.stringify([given.caller, given.own]).toLowerCase().includes(`"${header}"`)) {
    const changes = [
      ...(header === "authorization" ? withOwnTokens(given, service) : []),
      ...headers.map(([, value]) => ({ title: `the header ${header}`, given: withHeader(given, header, value) })),
    ];
    return {
      subject: header,
      changes,
      isUnsolved: (next) => isUnauthorized(next) && askedHeaders(next.refusal?.shown ?? "").length === 0,
    };
  }
  const test = testOf(failure);
  if (!test && (status < 400 ? failure.service === undefined : status < 500)) return null;
  const known = Object.keys(mapIn(start, ["env"]));
  const response = gotServerError(failure) ? [failure.refusal?.shown ?? ""] : [];
  const variables = test
    ? loggedVariables([...test.logged, ...response], known, project)
    : askedVariables(errorsOf(failure), known, project);
  if (variables.length > 0) {
    const names = variables.map(({ name }) => name).join(", ");
    const more = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
    const change = withVariables(given, names, more, ASKED_FOR);
    return { subject: names, changes: [hasStripeKey(variables, project.files) ? withStripe(change) : change] };
  }
  return guessLead(failure, given, service);
}

function guessLead(failure: Failure, given: Given, service: Service): Lead | null {
  const env = mapIn(given.place, ["start", "env"]);
  const changes = retractions(failure, given, service);
  const subject = changes[0]?.subject;
  if (subject === undefined) return null;
  // A removed variable may be required after all, or the error may have named it by chance.
  const isUnsolved = (next: Failure) =>
    (next.headline === failure.headline && next.log === failure.log) ||
    next.step === subject ||
    (subject in env && namesVariable(outputOf(next), subject));
  return { subject: `guessed ${subject}`, changes, isUnsolved, isRetraction: true };
}

function withHeader(given: Given, name: string, value: string): Given {
  return { ...given, headers: { ...given.headers, [name]: value } };
}

function withOwnTokens(given: Given, { project, variables }: Service): readonly Change[] {
  const title = "a token that it signs with the test secret";
  return ownTokens(project, mapIn(given.place, ["start", "env"]), variables).map(({ env, value }) => {
    const signing = withVariables(given, title, env, "signs the token of the user");
    return { title, given: withHeader(signing.given, "authorization", value) };
  });
}

function otherPortOf(failure: Failure): string | undefined {
  return causesOf(failure).find((one) => one instanceof OtherPort)?.written;
}

function withStripe({ title, given }: Change): Change {
  const dependencies = { stripe: STRIPE_BY_HOST, ...mapIn(given.place, ["dependencies"]) };
  return { title, given: { ...given, place: { ...given.place, dependencies } } };
}
