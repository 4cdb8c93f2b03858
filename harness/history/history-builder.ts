/** Arranges the events of a run into one history for each scenario. It reads them once, in order. */

import { remembered } from "../core/remembered.ts";
import { contracts } from "../model/contracts/list.ts";
import { type Event, HISTORY_FORMAT, type RunFacts, type StageName } from "../model/run/event.ts";
import type { History, InterleavingStep, RunHistory } from "../model/run/history.ts";
import type { Minimised } from "../model/run/minimised.ts";
import type { Outbound } from "../model/run/outbound.ts";
import type { RecordedRuleReading } from "../model/run/owner-rules.ts";
import { hasDefaultContract } from "../model/run/replay-settings.ts";
import type { RouteDeal } from "../model/run/route-deal.ts";
import type { ScriptTry } from "../model/run/script-plan.ts";
import type { ServiceCrash } from "../model/run/service-crash.ts";
import type { TableReading } from "../model/run/writes.ts";
import { headersJudged } from "../model/target/contract.ts";
import type { Micros } from "../model/target/operation.ts";
import type { JourneySelection } from "../model/target/selection.ts";
import { AttemptTemplates } from "./attempt-templates.ts";
import { AttemptStore } from "./attempts/attempt-store.ts";
import { type LastReading, type Truths, truthsIn } from "./ground-truth.ts";
import { ScenarioDraft } from "./scenario-draft.ts";

/** Builds the history from events in memory. `damage` describes input that could not be read. */
export function historyOf(events: Iterable<Event>, damage: readonly string[] = []): RunHistory {
  const builder = new HistoryBuilder();
  for (const event of events) builder.add(event);
  return builder.build(damage);
}

export class HistoryBuilder {
  #run: RunFacts | null = null;
  readonly #drafts = new Map<string, ScenarioDraft>();
  readonly #attempts = new AttemptStore();
  readonly #templates = new AttemptTemplates();
  readonly #lastReadings = new Map<StageName, LastReading>();
  readonly #outbound = new Map<StageName, Outbound>();
  readonly #tables = new Map<StageName, TableReading>();
  readonly #ruleReadings = new Map<StageName, RecordedRuleReading[]>();
  /** Buffers statements until the `order` event that ends their interleaving. */
  #steps: InterleavingStep[] = [];
  #end: Extract<Event, { type: "ended" }> | null = null;
  #busy: History["busy"] = [];
  #spending: RunHistory["spending"];
  #routeList: RunHistory["routeList"];
  #against: RunHistory["against"];
  #code: RunHistory["code"];
  readonly #scripts: ScriptTry[] = [];
  readonly #selections = new Map<string, JourneySelection>();
  readonly #deals = new Map<string, RouteDeal>();
  readonly #crashes: ServiceCrash[] = [];
  #lastAt: Micros = 0;
  /** The number of outcomes whose attempt is missing. */
  #orphans = 0;
  /** How many events of each unknown type there are. */
  readonly #unknown = new Map<string, number>();
  #experiments: { readonly trials: HistoryBuilder; readonly results: Minimised[] } | null = null;

  add(event: Event): void {
    if (event.type === "spent") {
      this.#spending = event.spending;
      return;
    }
    if (event.type === "compared") {
      this.#against = event.against;
      return;
    }
    if (event.type === "code") {
      this.#code = event.code;
      return;
    }
    if (event.type === "script") {
      this.#scripts.push(event.tried);
      return;
    }
    if (event.type === "trial" || event.type === "minimised") this.#addExperiment(event);
    // Ignore ordinary events once minimisation has started, because its trials caused them.
    if (this.#experiments !== null) return;
    this.#lastAt = Math.max(this.#lastAt, event.at);
    switch (event.type) {
      case "run":
        this.#run = event.run;
        this.#attempts.keepHeaders(headersToKeep(event.run));
        return;
      case "selected":
        this.#selections.set(event.journey, event);
        break;
      case "dealt":
        this.#deals.set(event.deal.journey, event.deal);
        return;
      case "crashed":
        this.#crashes.push(event.crash);
        return;
      case "routes":
        this.#routeList = event.list;
        return;
      case "scenario":
        this.#draft(event.id).addState(event);
        if (event.state === "repeated") this.#resume(this.#draft(event.id).stage);
        return;
      case "invoked":
        this.#draft(event.attempt.scenario);
        this.#attempts.invoked(event.attempt, event.at);
        return;
      case "completed":
        if (!this.#attempts.completed(event.attemptId, event.outcome, event.at)) this.#orphans += 1;
        return;
      case "template":
        this.#templates.add(event);
        return;
      case "plain":
        for (const one of this.#templates.eventsOf(event)) this.add(one);
        return;
      case "related":
        this.#draft(event.scenario).related.set(event.group.name, event.group);
        return;
      case "released":
        this.#draft(event.receipt.scenario).receipts.push(event.receipt);
        return;
      case "job":
        this.#draft(event.scenario).addJob(event.job);
        return;
      case "setup":
        // Nothing to record, because a load test's readings exclude the writes of its setups.
        return;
      case "follow-up":
        if (event.sent.isResent) this.#draft(event.scenario).resent.add(event.sent.reference);
        return;
      case "statement": {
        const { type: _, ...step } = event;
        this.#steps.push(step);
        return;
      }
      case "order": {
        const steps = this.#steps.filter(({ attemptId }) => event.attempts.includes(attemptId));
        this.#steps = this.#steps.filter((step) => !steps.includes(step));
        this.#draft(event.scenario).addOrder(event, steps);
        return;
      }
      case "explored":
        this.#draft(event.scenario).addExplored(event);
        return;
      case "trace":
        this.#draft(event.scenario).trace = event.trace;
        return;
      case "unraced":
        this.#draft(event.scenario).addUnraced();
        return;
      case "fault":
        this.#draft(event.scenario).faults.add(event);
        return;
      case "blocked":
        this.#draft(event.scenario).faults.addBlock(event);
        return;
      case "recovery":
        this.#draft(event.scenario).recoveries.push(event.check);
        return;
      case "claim":
        this.#draft(event.scenario).blockedKeys.set(event.key.operation, event.key);
        return;
      case "busy":
        this.#busy = [...this.#busy, ...event.spans];
        return;
      case "observed":
        if (event.scenario === null) this.#lastReadings.set(event.stage ?? "calm", event);
        else this.#draft(event.scenario).addObservation(event);
        return;
      case "rules": {
        const { stage, at, scenario, reading } = event;
        this.#ruleReadings.set(stage, [...(this.#ruleReadings.get(stage) ?? []), { ...reading, at, scenario }]);
        return;
      }
      case "calls":
        this.#outbound.set(event.stage, event.outbound);
        return;
      case "written":
        this.#tables.set(event.stage, event.reading);
        return;
      case "ended":
        this.#end = event;
        return;
      default: {
        const type = String((event as { type?: unknown }).type);
        this.#unknown.set(type, (this.#unknown.get(type) ?? 0) + 1);
      }
    }
  }

  /**
   * `damage` describes lines that could not be read. `hasGaps` is true if any of them was before the end of the file.
   */
  build(damage: readonly string[] = [], hasGaps = false): RunHistory {
    const scenarios = this.#run === null ? [] : this.#histories(this.#run);
    const orphans = this.#orphans === 0 ? [] : [`outcomes whose attempt is missing: ${this.#orphans}`];
    return {
      run: this.#run,
      scenarios,
      ...(this.#tables.size > 0 && { tables: new Map(this.#tables) }),
      ...(this.#experiments && { experiments: { ...this.#experiments, trials: this.#experiments.trials.build() } }),
      ...(this.#scripts.length > 0 && { scripts: [...this.#scripts] }),
      ...(this.#selections.size > 0 && { selections: [...this.#selections.values()] }),
      ...(this.#code && { code: this.#code }),
      ...(this.#against && { against: this.#against }),
      ...(this.#deals.size > 0 && { deals: [...this.#deals.values()] }),
      ...(this.#routeList && { routeList: this.#routeList }),
      ...(this.#spending && { spending: this.#spending }),
      durationMs: Math.round(this.#lastAt / 1000),
      attempts: scenarios.reduce((sum, { attemptCount }) => sum + attemptCount, 0),
      ending: this.#end?.ending ?? "cut",
      ...(this.#end?.keepsFailures && { keepsFailures: true }),
      endingMessage: this.#end?.message ?? null,
      clockSetMs: this.#end?.clockSetMs ?? 0,
      lostAt: this.#end?.lostAt ?? null,
      ...(this.#end?.failedRestarts && { failedRestarts: this.#end.failedRestarts }),
      ...(this.#end?.unseen && { unseen: this.#end.unseen }),
      ...(this.#crashes.length > 0 && { crashes: [...this.#crashes] }),
      damage: [...damage, ...orphans],
      hasGaps: hasGaps || this.#orphans > 0,
      notes: [
        ...(this.#end?.notes ?? []),
        ...[...this.#unknown].map(
          ([type, count]) => `ignored events of the unknown type ${JSON.stringify(type)}: ${count}`,
        ),
      ],
    };
  }

  #addExperiment(event: Extract<Event, { type: "trial" | "minimised" }>): void {
    if (this.#experiments === null) {
      this.#experiments = { trials: new HistoryBuilder(), results: [] };
      if (this.#run !== null)
        this.#experiments.trials.add({ type: "run", format: HISTORY_FORMAT, at: 0, run: this.#run });
    }
    if (event.type === "trial") this.#experiments.trials.add(event.event);
    else this.#experiments.results.push(event.result);
  }

  /**
   * Discards the readings taken before a scenario is repeated. They lack the repeat's operations, which would appear
   * lost.
   */
  #resume(stage: StageName): void {
    this.#end = null;
    for (const readings of [this.#lastReadings, this.#outbound, this.#tables]) readings.delete(stage);
  }

  #histories(run: RunFacts): readonly History[] {
    const drafts = [...this.#drafts.values()];
    const truths = new Map<StageName, Truths>();
    const environments = new Map<StageName, History[]>();
    return drafts.map((draft) => {
      const known =
        truths.get(draft.stage) ??
        truthsIn(run, this.#lastReadings.get(draft.stage) ?? null, this.#outbound.get(draft.stage) ?? null);
      truths.set(draft.stage, known);
      const neighbours = drafts.filter((other) => other !== draft && other.stage === draft.stage);
      const otherFaults = neighbours.flatMap(({ faults }) => faults.windows);
      const environment = remembered(environments, draft.stage, () => []);
      const ruleReadings = this.#ruleReadings.get(draft.stage);
      const around = { otherFaults, environment, busy: this.#busy, ...(ruleReadings && { ruleReadings }) };
      const history = draft.history(run, known, around);
      environment.push(history);
      return history;
    });
  }

  #draft(id: string): ScenarioDraft {
    return remembered(this.#drafts, id, () => new ScenarioDraft(id, this.#attempts.of(id)));
  }
}

/** A run that names no contract is judged against every published contract, so it keeps the headers for all of them. */
function headersToKeep({ contract, recipe, lacksContract }: RunFacts): readonly string[] {
  return [
    ...new Set([contract, ...(lacksContract || hasDefaultContract(recipe) ? contracts : [])].flatMap(headersJudged)),
  ];
}
