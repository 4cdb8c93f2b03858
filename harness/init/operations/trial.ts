/** Asks for permission, starts the service if necessary, and tries the proposals of `init` against it. */

import { checkHosts } from "../../api/target/hosts.ts";
import { firstLook } from "../../api/terminal/first-look.ts";
import { Failure } from "../../core/fail.ts";
import type { Candidate, Written } from "../../http/samples/sample.ts";
import { trafficTo } from "../../http/traffic.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { DescribedTarget, TargetFile } from "../../model/target/target.ts";
import { ALL_REPEATS_MAX } from "../../operations/detect/client.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { storeAt } from "../../service/stores/list.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Dialog } from "../dialog.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import { acceptedDraft, draftTarget, keyFormsAt } from "../proposal/draft.ts";
import { withoutGroundTruth } from "../proposal/ground-truth.ts";
import type { Given, Proposal } from "../proposal/proposal.ts";
import { type Candidates, triedProposal } from "../proposal/propose.ts";
import { READY_REQUESTS_MAX, readyRequest } from "../proposal/ready.ts";
import { SHARE_NOTHING, SHARING_REQUESTS_MAX, shareNothing } from "../proposal/replicas.ts";
import { WEBHOOK_ROUTES_MAX, withStripeWebhook } from "../proposal/stripe-webhook.ts";
import { requestsAtMost } from "../proposal/try-operation.ts";
import { rateLimitOf } from "../recovery/rate-limit.ts";
import { hasTables, type Looked, lookedDatabase } from "../start/database.ts";
import type { DatabaseCheck } from "../start/database-check.ts";
import { RUN_REQUESTS, RUN_REQUESTS_SPARE } from "./run.ts";
import { withAnsweredCalls } from "./unanswered.ts";

export interface Findings {
  readonly given: Given;
  readonly proposal: Proposal;
  readonly requests: number;
  /** A run can observe effects, and not only responses. */
  readonly seesEffects: boolean;
}

export interface Trial {
  readonly given: Given;
  readonly candidates: Candidates;
  readonly options: InitOptions;
  /** The paths to try as the service's health check. */
  readonly readyPaths: readonly string[];
  /** The paths that may receive Stripe webhooks. */
  readonly webhookPaths: readonly string[];
  /** True if `start.install` has already run, so it is skipped. */
  readonly isInstalled: boolean;
  readonly files: ProjectFiles;
  readonly check: DatabaseCheck;
  /** Called before the first operation is tried. If the callback throws, the trial ends. */
  readonly onStarted?: ((looked: Looked) => Promise<void>) | undefined;
  /**
   * Called at the end of the trial with the operations that the service refused. The database is still running then.
   */
  readonly onRefused?: (refused: readonly Candidate[], looked: Looked) => Promise<void>;
}

/**
 * Resolves to the maximum number of requests to send. Throws a `usage` failure if the options are wrong or permission
 * is denied.
 */
export async function askPermission({ given, candidates, options }: Trial, dialog: Dialog): Promise<number> {
  const isStarted = "start" in given.place;
  databaseOf(options, isStarted);
  const { file } = environmentTarget(given, candidates);
  const callers = Object.values(file.callers);
  const most = candidates.reduce(
    (sum, one) => sum + requestsAtMost(one, callers.length, RUN_REQUESTS * callers.length),
    ALL_REPEATS_MAX +
      RUN_REQUESTS_SPARE +
      (isStarted ? READY_REQUESTS_MAX + SHARING_REQUESTS_MAX + WEBHOOK_ROUTES_MAX : 0),
  );
  await checkedHosts(file, options, most, dialog);
  return most;
}

/**
 * Asks before sending requests to an already running service. For a service that `init` starts, the user has already
 * agreed.
 */
export async function checkedHosts(
  file: TargetFile,
  options: InitOptions,
  most: number,
  dialog: Dialog,
): Promise<void> {
  checkHosts(file, options.allowHost ?? []);
  if (file.urls === undefined) return;
  const where = file.urls.map((url) => new URL(url).origin).join(", ");
  const logins = Object.values(file.callers).some(({ login }) => login !== undefined) ? " and its logins" : "";
  const announcement = `init sends at most ${most} requests${logins} to ${where}, and they really take effect`;
  if (!(await dialog.allows(withoutEnvironment(announcement)))) throw new Failure("usage", "nothing was sent");
}

/** If a second replica fails to start, tries again with one replica. */
export async function tryAtService(trial: Trial): Promise<Findings> {
  try {
    return await tryOnce(trial);
  } catch (error) {
    const isChosen = valueIn(trial.given.place, ["start", "replicas"]) !== undefined;
    if (isChosen || !(error instanceof Failure) || error.service?.replica !== 1) throw error;
    const why = `the service runs with one replica, because a second did not start: ${error.headline}`;
    const found = await tryOnce({ ...trial, given: withStart(trial.given, { replicas: 1 }) });
    return { ...found, proposal: { ...found.proposal, notes: [why, ...found.proposal.notes] } };
  }
}

function tryOnce(trial: Trial): Promise<Findings> {
  const { given, candidates, options, readyPaths } = trial;
  const isAssumed = given.isPostgresAssumed;
  const isStarted = "start" in given.place;
  const isReadyKnown = !isStarted || valueIn(given.place, ["start", "ready"]) !== undefined;
  const environment = {
    ...(isStarted && { database: databaseOf(options, true) }),
    takesAnyResponse: !isReadyKnown,
    triedVariables: given.triedVariables,
    showsChanges: true,
    beforeData: trial.check,
  };
  const sinceMs = Date.now();
  const started = trial.isInstalled ? withStart(given, { install: undefined, built: undefined }) : given;
  return firstLook(environmentTarget(started, candidates), environment, async (running, signal) => {
    const traffic = trafficTo(running.urls, signal, rateLimitOf(trial.files));
    const ready = isReadyKnown ? {} : await readyRequest(traffic, candidates[0].samples[0].path, readyPaths);
    const known = withStart(given, { ...ready });
    // Ignores a failure here. It occurs again when `init` tries the operation, and is reported then.
    const send = () => acceptedDraft(traffic, known, candidates[0], keyFormsAt(candidates[0].key)).catch(() => null);
    const mayHaveFile = isAssumed || JSON.stringify(given.place).includes("${scratch");
    const looked = await lookedDatabase(options, { given, running, sinceMs, signal, ...(mayHaveFile && { send }) });
    await using database = looked?.database ?? null;
    if (looked !== null) await trial.onStarted?.(looked);
    const refused: Candidate[] = [];
    const onRefused = (one: Candidate) => void refused.push(one);
    const explored = {
      given: known,
      traffic,
      database,
      processor: running.processor,
      tap: running.dependencies?.tap,
      onRefused,
    };
    const hasMongo = valueIn(given.place, ["start", "beside", "mongodb"]) !== undefined;
    const mayRunAlone =
      isAssumed && !hasMongo && Object.keys(running.databases).length === 1 && running.urls.length > 1;
    const isChosen = valueIn(given.place, ["start", "replicas"]) !== undefined;
    const isAlone = mayRunAlone && !isChosen && (await shareNothing(explored, candidates[0]));
    if (isAlone) traffic.urls = running.urls.slice(0, 1);
    const proposing = triedProposal(explored, candidates, looked?.on ?? "").finally(
      // Skips the retry if the rate limit is used up, because another start would only wait for it again.
      () => looked && refused.length > 0 && !traffic.limit.isSpent && trial.onRefused?.(refused, looked),
    );
    const calls = running.dependencies?.log.calls ?? [];
    const tried = await withAnsweredCalls(given, calls, proposing, () => refused.length === 0);
    const proposal = { ...tried, notes: [...(isAlone ? [SHARE_NOTHING] : []), ...tried.notes] };
    const isUnused = looked?.on.startsWith("sqlite") || (looked?.on === "postgres" && !(await hasTables(looked)));
    const { DATABASE_URL: _, ...env } = mapIn(given.place, ["start", "env"]);
    const isDropped = isUnused && isAssumed;
    const changes = { ...(isDropped && { env }), ...(isAlone && { replicas: 1 }) };
    const isEmpty = looked?.on === "postgres" && isUnused;
    const unseen = withoutGroundTruth(
      isDropped
        ? "the service did not use the PostgreSQL that init offered, so the file leaves it out"
        : "the service made no table in ${postgres}, so init saw no database",
    );
    const hasSeveral = looked === null && Object.values(running.databases).some((url) => storeAt(url)?.sql);
    const isNamed = ["effects", "totals", "dependencies"].some(
      (name) => (given.own?.[name] ?? given.place[name]) !== undefined,
    );
    return {
      given: await withStripeWebhook(withStart(known, changes), trial.webhookPaths, traffic),
      proposal: isEmpty ? { ...proposal, ...unseen } : proposal,
      seesEffects: isNamed || hasSeveral || running.processor !== null || (!isEmpty && !proposal.effects?.isOff),
      requests: traffic.sent,
    };
  });
}

/** A target needs `start.ready`. Until `init` finds a ready check, it accepts any response to `GET /`. */
function environmentTarget(given: Given, [{ samples, key, own }]: Candidates): DescribedTarget {
  const ready = valueIn(given.place, ["start", "ready"]) ?? "GET /";
  return draftTarget(withStart(given, { ready }), samples[0], { placement: key }, own);
}

export function withStart(given: Given, more: Written): Given {
  if (!("start" in given.place)) return given;
  return { ...given, place: { ...given.place, start: { ...mapIn(given.place, ["start"]), ...more } } };
}
