/** Tries the operations against the service, asks the user the remaining questions, and writes the target file. */

import { Failure, isUnauthorized, withGuess } from "../../core/fail.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { routesIn } from "../../service/source/routes.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { withoutAssumedPostgres } from "../draft-marks.ts";
import { foundWebhooks } from "../guessing/found-webhooks.ts";
import { scheduledCommands } from "../guessing/scheduled-commands.ts";
import { SeededFailure, tryWithSeed } from "../guessing/seeded-retry.ts";
import { commandNamesIn } from "../partial.ts";
import { additionsTo } from "../proposal/additions.ts";
import { draftTarget } from "../proposal/draft.ts";
import type { Proposal, ProposedOperation } from "../proposal/proposal.ts";
import { isOn, type KeylessOperation } from "../proposal/proposal.ts";
import { untriedProposal } from "../proposal/propose.ts";
import { targetText } from "../proposal/target-text.ts";
import { unseenRoutes, untestedNotes, untestedRoutes } from "../proposal/untested-routes.ts";
import type { Session } from "../session.ts";
import { blockNotes } from "../start/sandbox.ts";
import { NOTHING_SEEN, type Summary } from "../summary.ts";
import { withGroups } from "../webhooks/groups.ts";
import { withCallKeys, withoutStandInRace } from "./call-keys.ts";
import type { InitSource } from "./choices.ts";
import { settingOf, shortRun } from "./run.ts";
import { adviceFor, refusalIn, runnable } from "./runnable.ts";
import { askPermission, type Findings, type Trial } from "./trial.ts";
import { withWrites } from "./writes.ts";

const ONLY_REDIS = "effects: a run watches Redis. If it finds no effect there, it exits with 3";
const RESPONSES_ONLY =
  "a run that watches no effect cannot pass, and exits with 3. To judge the responses alone, set tables.undecided: warn";

export async function initOperations(trial: Trial, source: InitSource, session: Session): Promise<Summary> {
  const { output, dialog, isTried } = session;
  const { options } = trial;
  const requestsMax = isTried ? await askPermission(trial, dialog) : 0;
  const tried = isTried ? await withCredentials(trial, source, session) : untried(trial);
  const keyless: KeylessOperation[] = [];
  for (const operation of tried.proposal.keyless) keyless.push(await dialog.once(operation));
  const known = { ...tried.proposal, keyless, candidates: trial.candidates };
  const webhooks = await foundWebhooks(tried.given, source.webhooks ?? [], { ...session, options, operations: known });
  const found = { ...tried, given: webhooks.given };
  const isAlone = found.proposal.operations.length === 0 && !keyless.some(isOn) && webhooks.lines.length === 0;
  keyless.push(...scheduledCommands(found.given, trial.candidates, session.files, isAlone, found.proposal));
  const remarks = keyless.flatMap(({ line, note, whyOff }) => [
    ...(note === undefined ? [] : [`${line}: ${note}`]),
    ...(whyOff === undefined ? [] : [`${line} is a comment in the file: ${whyOff}`]),
  ]);
  const notes = [...source.notes, ...remarks, ...found.proposal.notes, ...webhooks.notes, ...blockNotes(trial.given)];
  const leftOut = [...found.proposal.leftOut, ...webhooks.leftOut, ...(source.leftOut ?? [])].map((one) => ({
    ...one,
    why: withoutEnvironment(one.why),
  }));
  const proposal = { ...found.proposal, keyless, notes, leftOut };
  const commands = commandNamesIn(found.given.own);
  const hasKeys = proposal.operations.length > 0;
  if (!hasKeys && !keyless.some(isOn) && webhooks.lines.length + commands.length === 0) {
    const shown = notes.map(withoutEnvironment);
    const candidates =
      keyless.length > 0 ? [] : source.candidates.filter(({ isNamed }, index) => isNamed || index === 0);
    await output.leaveDraft(found.given, { candidates, leftOut }, shown, keyless);
    return { ...NOTHING_SEEN, file: output.path, requests: found.requests, notes: shown };
  }
  const isDropped = valueIn(found.given.place, ["start", "env", "DATABASE_URL"]) === undefined;
  const ownText = isDropped ? withoutAssumedPostgres(output.ownText) : output.ownText;
  const operations: ProposedOperation[] = [];
  for (const operation of proposal.operations) operations.push(isTried ? await dialog.outcome(operation) : operation);
  const run = (one: Proposal, sent: number) =>
    shortRun(
      targetText(found.given, one, ownText),
      settingOf(found.given, options, requestsMax - found.requests - sent),
    );
  const named = trial.candidates.filter(({ own, isNamed }) => own !== undefined || isNamed).map(({ line }) => line);
  const { drafted, ran } =
    (found.seesEffects || hasRedis(found.given)) && hasKeys
      ? await runnable({ ...proposal, operations }, named, run)
      : { drafted: { ...proposal, operations }, ran: null };
  const keyed = withCallKeys(found.given, ran?.judgement);
  const fair = keyed.notes.length > 0 ? withoutStandInRace(drafted) : drafted;
  const judged = ran === null ? fair : withWrites(fair, ran.judgement);
  // Searches the code for untested routes only if the user gave the requests. Otherwise `init` has already listed every
  // route.
  const routes = source.found === undefined && "start" in found.given.place ? routesIn(session.files) : [];
  const explained = [...source.candidates, ...(source.webhooks ?? []), ...leftOut].map(({ line }) => line);
  const unseen = unseenRoutes(routes, [...explained, ...routesNamedIn(found.given)]);
  const tested = [
    ...[...drafted.operations, ...keyless.filter(isOn)].map(({ line }) => line),
    ...commands,
    ...webhooks.routes,
  ];
  const comments = [...keyless.filter((one) => !isOn(one)), ...judged.leftOut].map(({ line }) => line);
  const findings = [...judged.findings.map(({ text }) => text), ...webhooks.findings].map(withoutEnvironment);
  const accepted = {
    ...judged,
    deliveries: webhooks.lines,
    untested: untestedRoutes(found.given, [...comments, ...unseen], tested),
    tables: await dialog.writes({ ...judged.tables, open: [...(judged.tables.open ?? []), ...webhooks.questions] }),
    notes: [...judged.notes, ...keyed.notes, ...untestedNotes(unseen)].map(withoutEnvironment),
    findings: findings.map((text) => ({ text })),
  };
  await output.save(withGroups(targetText(keyed.given, accepted, ownText), webhooks.groups));
  const refusal = refusalIn(ran);
  return {
    ...(refusal !== undefined && { refusal: refusal.headline, advice: adviceFor(refusal) }),
    file: output.path,
    requests: found.requests + (ran?.requests ?? 0) + webhooks.requests,
    operations: tested,
    findings,
    notes: [...findings.map((one) => `FOUND ${one}`), ...accepted.notes, ...effectsNotes(found, accepted)],
    questions: accepted.tables.open ?? [],
    additions: additionsTo(found.given, accepted),
  };
}

/**
 * Tries the operations, and asks the user for credentials each time that authentication fails. After any other failure,
 * writes a draft and throws.
 */
async function withCredentials(trial: Trial, source: InitSource, session: Session): Promise<Findings> {
  try {
    return await tryWithSeed(trial);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const { given } = trial;
    const cause = withGuess(error).headline;
    const isRefused = isUnauthorized(error) && given.callers === undefined;
    const mayAsk = isRefused && !/\bheaders|\blogin/.test(JSON.stringify(given.own?.["callers"] ?? {}));
    const caller = mayAsk ? await session.dialog.caller(withoutEnvironment(cause), source.askedCaller) : null;
    if (caller !== null)
      return withCredentials({ ...trial, given: { ...given, caller }, isInstalled: true }, source, session);
    const last = error instanceof SeededFailure ? error.trial : trial;
    if (!mayAsk || source.found === undefined)
      throw await session.output.failure(error, last.given, { ...source, candidates: last.candidates });
    // The draft gets no operations. The next `init` finds them all again, and can then try them with credentials.
    const asked = source.askedCaller ?? { headers: { authorization: "Bearer ${env:IDEMPROOF_AUTH_TOKEN}" } };
    const variables = [...new Set(JSON.stringify(asked).match(/(?<=\$\{env:)\w+/g))];
    const refused = source.candidates.map(({ line }) => ({ line, why: "the service did not let the user in" }));
    const fix = `set ${variables.join(" and ")}, or write the credentials of a test user into \`callers\``;
    throw await session.output.failure(
      error,
      { ...given, caller: asked },
      { ...source, candidates: [], notes: [fix, ...source.notes], leftOut: [...refused, ...(source.leftOut ?? [])] },
    );
  }
}

function effectsNotes({ given, seesEffects }: Findings, { effects }: Proposal): readonly string[] {
  if (given.own?.["effects"] !== undefined) return [];
  if (!seesEffects && hasRedis(given) && effects?.isOff !== false) return [ONLY_REDIS];
  if (effects === undefined) return ["effects: a run watches the tables, and needs no query"];
  if (!effects.isOff) return [`effects: ${effects.seen}`];
  const isUndecided = !seesEffects && valueIn(given.own, ["tables", "undecided"]) !== "warn";
  return [`no effects: ${effects.seen}`, ...(isUndecided ? [RESPONSES_ONLY] : [])];
}

/** The routes that the file names for webhooks, groups, and Stripe events. */
function routesNamedIn({ place, own }: Findings["given"]): readonly string[] {
  return JSON.stringify([place, own]).match(/POST \/[^"\s?]*/g) ?? [];
}

function hasRedis({ place }: Findings["given"]): boolean {
  return JSON.stringify(place).includes("${redis");
}

function untried({ given, candidates }: Trial): Findings {
  const [{ samples, key, own }] = candidates;
  // Builds the target only to validate the options. Omits the caller, because its credentials need not be set before a
  // run.
  draftTarget({ ...given, caller: {} }, samples[0], { placement: key }, own);
  return { given, proposal: untriedProposal(candidates), requests: 0, seesEffects: false };
}
