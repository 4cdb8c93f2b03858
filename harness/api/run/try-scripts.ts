/**
 * Tries the scripts of a run's new failures while its service is still up, and writes each result to the history.
 * The report offers only those that have worked. Nothing here can change the verdict.
 */
import { openScriptService, type ScriptService, scriptMemoryOf } from "../../journeys/trials/replay/script-service.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { ScriptTry } from "../../model/run/script-plan.ts";
import { redacted } from "../../model/target/secrets.ts";
import { WIND_DOWN_MS } from "../../operations/run/budget.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import type { Stages } from "../../operations/run/running-order.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { variableOf } from "../../report/failures/curl.ts";
import type { Report } from "../../report/report.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { DATABASE } from "../../report/scripts/database-client.ts";
import { idOf, type ScriptDraft } from "../../report/scripts/draft.ts";
import { storeAt } from "../../service/stores/list.ts";
import { draftsOf } from "../reports/with-scripts.ts";
import { type Flaw, ScriptLimits, tryInRounds } from "./script-limits.ts";
import { flawOf } from "./script-try.ts";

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
  const scripts: ScriptTry[] = [];
  // The script of an operation needs no environment for faults, and journeys have only one.
  const [stage] = stages;
  // A resumed run's clock includes the earlier runs, so limit `from` to the start of this process.
  const budget = { from: Math.max(0, performance.now() - stage.now() / 1000), until: until - WIND_DOWN_MS };
  await using trier = new Trier(stage, new ScriptLimits(budget, setting.size.takesTurns === true));
  const drafts = causes.map(({ lead }) =>
    [...draftsOf(lead, report, judgement)]
      .flatMap((one) => ("plan" in one ? one : []))
      .filter(({ plan }) => plan.urls <= stage.running.urls.length),
  );
  await tryInRounds(drafts, async (draft, at) => {
    progress.phase?.("scripts");
    progress.step(`trying a script for failure ${at + 1}`);
    const whyNot = await trier.flawOf(draft);
    const tried = { id: idOf(draft), ...(whyNot && { whyNot: redacted(whyNot.text, stage.secrets) }) };
    stage.journal.record({ type: "script", at: stage.now(), tried });
    scripts.push(tried);
    return whyNot;
  });
  progress.phase?.("judging and reports");
  return scripts.length > 0 ? { ...judgement, history: { ...history, scripts } } : judgement;
}

/** Opens the stores of a journey only when its first script is tried, and leaves them with their seed data. */
class Trier implements AsyncDisposable {
  readonly #stage: Stage;
  readonly #limits: ScriptLimits;
  #service: ScriptService | undefined;

  constructor(stage: Stage, limits: ScriptLimits) {
    this.#stage = stage;
    this.#limits = limits;
  }

  flawOf(draft: ScriptDraft): Promise<Flaw | undefined> {
    return this.#limits.flawOf((signal) => this.#try(draft, signal), this.#stage.signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using service = this.#service;
    // Only `--keep` shows the stores after this, so an error must not end the run.
    if (this.#limits.hasTimeLeft) await service?.reset(false).catch(() => undefined);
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
      if (restarts) this.#limits.checkRestart(running.folder?.startMs ?? 0);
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
