/**
 * Tries the scripts of a run's new failures while its service is still up, and writes each result to the history.
 * The report offers only those that have worked. Nothing here can change the verdict.
 */
import { messageOf } from "../../core/fail.ts";
import { openScriptService, type ScriptService, scriptMemoryOf } from "../../journeys/trials/replay/script-service.ts";
import type { Judgement } from "../../judge/judge.ts";
import type { ScriptTry } from "../../model/run/script-plan.ts";
import { excerpt } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { variableOf } from "../../report/failures/curl.ts";
import type { Report } from "../../report/report.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { DATABASE } from "../../report/scripts/database-client.ts";
import { idOf, type ScriptDraft } from "../../report/scripts/draft.ts";
import { WIND_DOWN_MS } from "../../runner/budget.ts";
import type { RunSize } from "../../runner/plan-context.ts";
import type { Progress } from "../../runner/progress.ts";
import type { Stages } from "../../runner/running-order.ts";
import type { Stage } from "../../runner/stage.ts";
import { storeAt } from "../../stores/list.ts";
import { draftsOf } from "../reports/with-scripts.ts";
import { flawOf } from "./script-try.ts";

/** A usual try takes a second or two. These limits are for slow services, and for requests that hang. */
const TIME_MAX_MS = { draft: 40_000, all: 120_000, inVain: 30_000 };
const DRAFTS_MAX = 5;
const NO_TIME = "the run had no time left to try one";
const GAVE_UP = `--quick tries no further script after ${TIME_MAX_MS.inVain / 1000} s of failed tries. Run without it`;

interface Setting {
  readonly stages: Stages;
  readonly progress: Progress;
  readonly size: Pick<RunSize, "takesTurns">;
  /** The end of `--budget`, by the clock of `performance.now`. */
  readonly until: number | undefined;
  readonly scriptsFor?: (judgement: Judgement) => Report;
}

export async function withTriedScripts(judgement: Judgement, setting: Setting): Promise<Judgement> {
  const { history } = judgement;
  const { stages, progress, until = Infinity, scriptsFor } = setting;
  if (judgement.result !== "fail" || history.ending !== "done" || history.run?.outlivesRun || !scriptsFor)
    return judgement;
  const report = scriptsFor(judgement);
  const causes = report.known?.result === "pass" ? [] : toldCauses(report).filter(({ isKnown }) => !isKnown);
  const [scripts, endsAt] = [[] as ScriptTry[], Math.min(until - WIND_DOWN_MS, performance.now() + TIME_MAX_MS.all)];
  // Each failure of a journey has the same scenario. The script of an operation needs no environment for faults.
  const stage =
    (causes[0]?.lead.route && stages.find(({ state }) => state.plans.has(causes[0]?.lead.scenario ?? ""))) || stages[0];
  await using trier = new Trier(stage, endsAt, setting.size.takesTurns ? TIME_MAX_MS.inVain : Infinity);
  const open = new Map(
    causes.map(({ lead }, at) => {
      const drafts = [...draftsOf(lead, report, judgement)].flatMap((one) => ("plan" in one ? one : []));
      return [at, drafts.filter(({ plan }) => plan.urls <= stage.running.urls.length)];
    }),
  );
  // Each failure gets its best draft before any gets its second one.
  for (let round = 0; round < DRAFTS_MAX; round += 1)
    for (const [at, { [round]: draft }] of open) {
      if (draft === undefined) continue;
      progress.phase?.("scripts");
      progress.step(`trying a script for failure ${at + 1}`);
      const whyNot = await trier.flawOf(draft);
      const tried = { id: idOf(draft), ...(whyNot && { whyNot: redacted(whyNot, stage.secrets) }) };
      stage.journal.record({ type: "script", at: stage.now(), tried });
      scripts.push(tried);
      if (whyNot === undefined || whyNot === NO_TIME || whyNot === GAVE_UP) open.delete(at);
    }
  progress.phase?.("judging and reports");
  return scripts.length > 0 ? { ...judgement, history: { ...history, scripts } } : judgement;
}

/** Opens the stores of a journey only when its first script is tried, and leaves them with their seed data. */
class Trier implements AsyncDisposable {
  readonly #stage: Stage;
  readonly #endsAt: number;
  /** The time that is left for tries that fail. */
  #patienceMs: number;
  #service: ScriptService | undefined;

  constructor(stage: Stage, endsAt: number, patienceMs: number) {
    this.#patienceMs = patienceMs;
    this.#stage = stage;
    this.#endsAt = endsAt;
  }

  async flawOf(draft: ScriptDraft): Promise<string | undefined> {
    const leftMs = Math.floor(this.#endsAt - performance.now());
    if (leftMs <= 0 || this.#stage.signal.aborted) return NO_TIME;
    if (this.#patienceMs <= 0) return GAVE_UP;
    const from = performance.now();
    const signal = AbortSignal.any([this.#stage.signal, AbortSignal.timeout(Math.min(leftMs, TIME_MAX_MS.draft))]);
    const flaw = await this.#try(draft, signal).catch((error: unknown) =>
      messageOf(error) === NO_TIME ? NO_TIME : `a script could not be tried: ${excerpt(messageOf(error))}`,
    );
    if (flaw) this.#patienceMs -= performance.now() - from;
    return flaw && signal.aborted && leftMs < TIME_MAX_MS.draft ? NO_TIME : flaw;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using service = this.#service;
    // Only `--keep` shows the stores after this, so an error must not end the run.
    if (performance.now() < this.#endsAt) await service?.reset(false).catch(() => undefined);
  }

  async #try(draft: ScriptDraft, signal: AbortSignal): Promise<string | undefined> {
    const { running, journal } = this.#stage;
    const known = draft.trial ? scriptMemoryOf(journal).variables.get(draft.trial) : headersOfCallers(this.#stage);
    const secrets = draft.plan.secrets.filter((name) => name !== DATABASE);
    const lacking = secrets.find((name) => known?.[name] === undefined);
    if (lacking) return `Idemproof has no value for ${lacking}, so it could not try one`;
    if (draft.trial) this.#service ??= await openScriptService(this.#stage);
    const variables = Object.fromEntries(secrets.map((name) => [name, known?.[name] ?? ""]));
    const reset = async (restarts: boolean): Promise<void> => {
      signal.throwIfAborted();
      // A restart cannot be interrupted.
      if (restarts && performance.now() + (running.folder?.startMs ?? 0) > this.#endsAt) throw new Error(NO_TIME);
      await this.#service?.reset(restarts);
    };
    const setting = { urls: running.urls.map(String), variables, signal, reset: this.#service && reset };
    if (!draft.plan.queries) return flawOf(draft, setting);
    const urls = Object.values(running.databases).filter((url) => storeAt(url)?.sql);
    let first: string | undefined;
    for (const database of [...urls, ...(this.#service?.sqliteFiles ?? [])]) {
      const flaw = await flawOf(draft, { ...setting, variables: { ...variables, [DATABASE]: database } });
      if (flaw === undefined) return undefined;
      first ??= flaw;
    }
    return first ?? "no response shows this harm, and a script can query only PostgreSQL, MySQL, and SQLite";
  }
}

/** The variables that the script of an operation uses for the headers of its users. */
function headersOfCallers({ target, sessions }: Stage): Readonly<Record<string, string>> {
  const pairs = Object.entries(target.file.callers).flatMap(([caller, { also = [] }]) =>
    [undefined, ...also.keys()].flatMap((credential) => {
      const user = credential === undefined ? caller : `${caller}_${credential + 2}`;
      return Object.entries(sessions.headersOf(caller, credential)).map(([name, value]) => [
        variableOf(user, name),
        value,
      ]);
    }),
  );
  return Object.fromEntries(pairs);
}
