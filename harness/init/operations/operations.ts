/** Writes the requests as operations, for a service that `init` cannot start or restore, or with `--operations`. */

import { checkHosts } from "../../api/target/hosts.ts";
import { firstLook } from "../../api/terminal/first-look.ts";
import { counted } from "../../core/counted.ts";
import { Failure } from "../../core/fail.ts";
import { isAboutAccount, lineOf } from "../../http/actions/request/routes.ts";
import { endsWithRoute } from "../../http/samples/route-words.ts";
import type { Written } from "../../http/samples/sample.ts";
import { trafficTo } from "../../http/traffic.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Arguments } from "../arguments.ts";
import { lookAt } from "../journeys/journeys.ts";
import type { Proof } from "../journeys/test-for-run.ts";
import { freeName, journeysOf } from "../journeys/wanted-journeys.ts";
import { bareTarget } from "../proposal/draft.ts";
import { callersOf, contractOf, type Given, withStart } from "../proposal/proposal.ts";
import { operationsText } from "../proposal/target-text.ts";
import { rateLimitOf } from "../recovery/rate-limit.ts";
import { EMPTY_PLAN, leftOutNote, type Plan } from "../requests/plan.ts";
import { planAt, type Source } from "../requests/source.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";
import { NOTHING_SEEN, type Summary } from "../summary.ts";
import { refusalsOf } from "./check.ts";
import { deliveryOf } from "./deliveries.ts";
import { type Described, type Operations, operationsFrom } from "./from-steps.ts";
import { type Step, unsentSteps } from "./unsent-steps.ts";

interface Proposal extends Operations {
  readonly notes: readonly string[];
}

const NO_EFFECTS =
  "a run that watches no effect cannot pass, and exits with 3. Name the service's database in tables.on, or set tables.undecided: warn to judge the responses alone";

export async function initOperations(
  first: Given,
  words: Arguments,
  source: Source,
  known: readonly string[],
  session: Session,
): Promise<Summary> {
  const { output, options } = session;
  try {
    const proposal = await proposed(first, words, source, session);
    const given = { ...first, caller: proposal.caller, isInstalled: first.isInstalled || words.traffic !== null };
    const all = [...ownRequests(first), ...proposal.described];
    const commands = Object.keys(mapIn(first.own, ["operations"])).filter(
      (name) => !all.some((one) => one.name === name),
    );
    if (all.length + commands.length === 0) {
      const reasons = [...proposal.leftOut.map(leftOutNote), ...proposal.notes].map((line) => `\n  ${line}`).join("");
      throw new Failure(
        "usage",
        `found no request with an idempotency key, expected one: add --key-header or --request${reasons}`,
      );
    }
    const contract = all.some(({ section }) => section === "operations")
      ? { contract: contractOf(given, proposal.key) }
      : {};
    const { proof, refusals } = await checked(given, all, contract, session);
    const refused = [...refusals].map(([{ line }, { message }]) => ({ line, why: withoutEnvironment(message) }));
    const leftOut = [...refused, ...proposal.leftOut];
    const on = "start" in given.place && !options.database?.startsWith("sqlite") ? proof.on : options.database;
    const isBlind =
      !("start" in given.place) && [on, first.own?.["tables"], first.own?.["effects"]].every((one) => !one);
    const notes = [
      ...known,
      ...proposal.notes,
      ...proof.notes,
      ...leftOut.map(leftOutNote),
      ...(isBlind ? [NO_EFFECTS] : []),
    ];
    const described = proposal.described.filter((one) => !refusals.has(one));
    const untested = leftOut.map(({ line }) => line);
    await output.save(
      operationsText(proof.given, { ...sectionsOf(described), ...contract }, notes, { on, untested }, output.ownText),
    );
    const operations = [...all.filter((one) => !refusals.has(one)).map(({ line }) => line), ...commands];
    return { ...NOTHING_SEEN, file: output.path, requests: proof.requests, operations, notes };
  } catch (error) {
    throw error instanceof Failure && !(error instanceof NotAllowed)
      ? await output.failure(error, first, known)
      : error;
  }
}

/** The user has not allowed the requests. Nothing is wrong with the file, so no draft is written. */
class NotAllowed extends Failure {}

async function proposed(given: Given, { traffic }: Arguments, source: Source, session: Session): Promise<Proposal> {
  const { choices, payloads } = source;
  if (payloads.length > 0) {
    const described = payloads.map((payload) => deliveryOf(payload, given));
    return { described, caller: { headers: choices.headers }, key: null, leftOut: [], notes: [] };
  }
  const plan = traffic === null ? await planOf(given, source, session) : EMPTY_PLAN;
  const made = traffic === null ? { ...unsentSteps(plan), notes: [] } : await recorded(given, traffic, source, session);
  const operations = operationsFrom(made.steps, choices.key);
  const own = ownRequests(given).map(({ line }) => line);
  const headers = { ...mapIn(operations.caller, ["headers"]), ...(operations.key === null && choices.headers) };
  return {
    ...operations,
    described: operations.described.filter(({ line }) => !own.includes(line)),
    caller: { ...operations.caller, headers, ...(plan.login && { login: plan.login }) },
    leftOut: [...operations.leftOut, ...made.leftOut, ...plan.leftOut],
    notes: [...plan.notes, ...made.notes],
  };
}

/** Without a source, the operations of the user's file are enough. Otherwise the service may have a document. */
async function planOf(given: Given, source: Source, session: Session): Promise<Plan> {
  if (source.plan !== null || (given.own?.["operations"] ?? given.own?.["deliveries"]) !== undefined)
    return source.plan ?? EMPTY_PLAN;
  const { alone, environment } = singleStart({ ...given, own: { ...given.own, callers: undefined } }, session);
  const target = bareTarget(alone);
  checkHosts(target.file, session.options.allowHost ?? []);
  return firstLook(target, environment, ({ urls }, signal) =>
    planAt(urls[0] as URL, source, given, session.files, signal),
  );
}

async function recorded(
  given: Given,
  traffic: NonNullable<Arguments["traffic"]>,
  { choices }: Source,
  session: Session,
) {
  const { recordedSteps } = await import("../journeys/recorded-journey.ts");
  const { record, recordCommand } = session.options;
  const tests = record && recordCommand === undefined ? {} : journeysOf(given, session.options);
  const made = await recordedSteps(given, traffic, session, tests);
  const steps = made.steps.map((step): Step => {
    const { method, path, body, form } = step.request;
    const sample = { method, path, headers: {}, body: JSON.stringify(form ?? body ?? "") };
    const isNamed = choices.requests.some((one) => one.method === method && endsWithRoute(path, one.path));
    const request = { ...step.request, headers: { ...step.request.headers, ...choices.headers } };
    return { ...step, request, line: lineOf(sample), isNamed, isAccount: isAboutAccount(sample) };
  });
  return { ...made, steps };
}

/** The requests and webhooks of the user's file. `init` checks them, and does not change them. */
function ownRequests({ own }: Given): readonly Described[] {
  return (["operations", "deliveries"] as const).flatMap((section) =>
    Object.keys(mapIn(own, [section])).flatMap((name) => {
      const written = mapIn(own, [section, name]);
      const { method = "POST", path } = mapIn(written, ["request"]);
      const line = path === undefined ? written["webhook"] : `${method} ${path}`;
      return line === undefined ? [] : { name, line: String(line), isNamed: true, section, written };
    }),
  );
}

/** Starts the service if necessary, and sends each request once. Throws if a named one fails, or if all do. */
async function checked(given: Given, all: readonly Described[], contract: Written, session: Session) {
  const { options, dialog, files } = session;
  let refusals: ReadonlyMap<Described, Failure> = new Map();
  if (!session.isTried) return { proof: { given, requests: 0, notes: [] } as Proof, refusals };
  const { alone, environment } = singleStart(given, session);
  const target = bareTarget(alone);
  checkHosts(target.file, options.allowHost ?? []);
  if (target.file.urls !== undefined) {
    const where = target.file.urls.map((url) => new URL(url).origin).join(", ");
    const announcement = `init sends ${counted(all.length, "request")} to ${where}, each after its login and setup, and they really take effect`;
    const isAllowed = await dialog.allows(withoutEnvironment(announcement)).catch(({ message }: Error) => message);
    if (isAllowed !== true) throw new NotAllowed("usage", isAllowed || "nothing was sent");
  }
  const shared = { callers: callersOf(given), ...contract };
  const look = lookAt(given, session);
  const proof = await firstLook(target, environment, (running, signal) =>
    look(running, signal, async () => {
      refusals = await refusalsOf(all, alone, shared, trafficTo(running.urls, signal, rateLimitOf(files)));
      const [one, cause] = [...refusals].find(([{ isNamed }]) => isNamed || refusals.size === all.length) ?? [];
      if (one && cause) throw new Failure(cause.code, (guess) => `${one.line}: ${cause.wording(guess)}`, { cause });
      return all;
    }),
  );
  return { proof: withOneReplica(proof), refusals };
}

/** Two processes without a shared store would each run a duplicate, although the service is never run that way. */
function withOneReplica(proof: Proof): Proof {
  const { place } = proof.given;
  const hasStore =
    proof.on !== undefined || /\$\{(postgres|mysql|redis|scratch)|mongo|compose|"allow"/.test(JSON.stringify(place));
  if (hasStore || !("start" in place) || valueIn(place, ["start", "replicas"]) !== undefined) return proof;
  const notes = [...proof.notes, "the service runs with one replica, because a second would share no store with it"];
  return { ...proof, given: withStart(proof.given, { replicas: 1 }), notes };
}

function sectionsOf(all: readonly Described[]): Written {
  const sections: Record<string, Record<string, Written>> = {};
  for (const { section, name, written } of all) {
    const taken = sections[section] ?? {};
    sections[section] = { ...taken, [freeName(name, (one) => one in taken)]: written };
  }
  return sections;
}
