/** What the history proves about a violation: its attempts, its trigger, and perhaps its repair. */

import type { Judgement } from "../../../model/judging/judgement.ts";
import type { FaultWindow, History, Recorded } from "../../../model/run/history.ts";
import type { BrokenInvariant, Ingredient, Recipe } from "../../../model/run/recipe.ts";
import { hasBaselines } from "../../../model/run/run-kind.ts";
import { faultsAround, triggerOfFault } from "../../../report/failures/active-faults.ts";
import type { Trigger } from "../../../report/failures/trigger.ts";
import { fittedToStatements } from "../../../report/failures/without-sql.ts";
import { orderOf } from "../../../report/reported-interleaving.ts";
import { controlsOf } from "./controls.ts";
import { fits } from "./experiment.ts";
import { type Incident, type IncidentReader, incidentReader, inOrder } from "./incident.ts";
import { ingredientsIn, isOfJob, mayBeChance, triggerOfRecipe } from "./ingredients.ts";
import { bypassOf } from "./key-steps.ts";
import { provingAttempts, triggerOf } from "./proof.ts";
import type { Evidence, Repair } from "./repair.ts";
import { commitWritesTogether } from "./repairs/footprints.ts";
import { allRepairs, repairsFor } from "./repairs/list.ts";
import { keyMoveOf } from "./repairs/stores.ts";
import { statementFacts, statementsOf } from "./statements.ts";
import { talliesOf } from "./tallies.ts";

export interface Diagnosis extends Evidence {
  readonly repair: Repair | null;
  /** True if the run recorded the service's database statements. */
  readonly hasStatements?: boolean;
  readonly trigger: Trigger;
  readonly faults: readonly FaultWindow[];
  /**
   * The conditions that the minimised failure needs. If it was not minimised: all conditions that may have contributed.
   */
  readonly ingredients: readonly Ingredient[];
  /** The failure may depend on timing that its scenario did not plan. */
  readonly mayBeChance?: boolean;
  /** For a minimised failure: the harm is in the work after the response. */
  readonly isOfJob?: boolean;
  /** For a minimised failure: the repairs whose precondition the traced statements do not meet. */
  readonly ruledOut?: readonly Repair[];
  /** For a minimised failure: the statement that let a second request pass the key check, and how. */
  readonly gap?: string | undefined;
}

/** Diagnoses one violation. If a minimised failure (`recipe`) is given, the chosen repair must fit its conditions. */
export type Diagnose = (history: History | undefined, broken: BrokenInvariant, recipe?: Recipe) => Diagnosis;

const NONE: Diagnosis = { repair: null, facts: [], attempts: [], trigger: "plain", faults: [], ingredients: [] };

export function diagnoser(judgement: Judgement): Diagnose {
  const controls = controlsOf(judgement);
  const readers = new Map<History, IncidentReader>();
  return (history, { invariant, violation }, recipe) => {
    if (history === undefined) return NONE;
    const read = readers.get(history) ?? incidentReader(history, controls);
    readers.set(history, read);
    const incident = read(invariant, violation, recipe ?? null);
    return incident === null ? NONE : diagnosisOf(incident);
  };
}

function diagnosisOf(incident: Incident): Diagnosis {
  const { history, recipe } = incident;
  const found = provenRepair(incident) ?? { repair: null, facts: [], attempts: provingAttempts(incident) };
  const attempts = inOrder([...found.attempts, ...interleaved(incident)]);
  // Filters the faults of a group's history, which also contains other objects.
  const ofTrial = hasBaselines(history.run) ? faultsAround(history, incident.witnesses) : history.faults;
  if (recipe !== null)
    return {
      ...found,
      attempts,
      faults: ofTrial,
      mayBeChance: false,
      isOfJob: isOfJob(incident),
      gap: gapOf(incident),
      ruledOut: allRepairs.filter(({ precondition }) => precondition?.(incident) === false),
      ...triggerOfRecipe(recipe, ofTrial),
    };
  const around = found.repair === null ? incident.faults : faultsAround(history, attempts);
  const faults = around.length > 0 ? around : lossesDuringJob(incident);
  const trigger = triggerOf(incident, attempts, faults);
  const rival = mayBeMisbooked(incident) && { rival: commitWritesTogether };
  const ingredients = ingredientsIn(incident);
  return { ...found, ...rival, attempts, faults, trigger, ingredients, mayBeChance: mayBeChance(incident) };
}

/**
 * The data losses between a single request and its repeated call. They may have made the queue deliver its job again.
 */
function lossesDuringJob({ history, violation, attempts, first, calls }: Incident): readonly FaultWindow[] {
  if (violation.harm !== "twice" || attempts.length > 1) return [];
  return [...history.faults, ...history.otherFaults].filter(
    (one) =>
      triggerOfFault(one) === "store-loss" && one.until >= first.invokedAt && calls.some(({ at }) => at >= one.from),
  );
}

/** Describes how a second request passed the key check. Ignores a takeover, which is not a mistake in itself. */
function gapOf(incident: Incident): string | undefined {
  const bypass = bypassOf(incident);
  return bypass === null || bypass.how === "taken-over" ? undefined : `${bypass.how} ${bypass.text}`;
}

/** Whether an extra write is attributed only by time, so that it may be another operation's late write. */
function mayBeMisbooked({ violation, history, last }: Incident): boolean {
  const tallies = talliesOf(history, last);
  const isSurplus = violation.kind === "wrong-total" && violation.harm === "twice";
  return isSurplus && tallies.some(({ window, least, isMain }) => window !== undefined && least > 1 && !isMain);
}

function provenRepair(incident: Incident): Pick<Diagnosis, keyof Evidence | "repair" | "hasStatements"> | null {
  // All repairs are about keys, and a load test sends no key for an operation with `once`.
  if (incident.history.run.endpoints[incident.last.attempt.endpoint]?.keylessContract) return null;
  for (const repair of repairsFor(incident.invariant)) {
    if (incident.recipe !== null && !fits(incident.recipe, repair.recipe)) continue;
    const evidence = repair.evidence(incident);
    if (evidence === null || repair.precondition?.(incident) === false) continue;
    const facts = [...statementFacts(incident, evidence.text ? undefined : repair.statement), ...evidence.facts];
    const move = repair.needsKeyBesideEffect && keyMoveOf(incident);
    const text = move && {
      text: `${evidence.text ?? repair.text} ${move.text}`,
      ...(move.first && { title: `${move.first}, then ${repair.title}` }),
    };
    const statements = statementsOf(incident);
    const isHeard = statements.length > 0 && incident.history.trace?.unseen === undefined;
    const fitted = isHeard && fittedToStatements({ ...repair, ...evidence, ...text }, statements);
    return { ...evidence, ...text, ...fitted, facts, repair, hasStatements: statements.length > 0 };
  }
  return null;
}

/** Returns the two attempts of the violation's interleaving. The report shows their statements. */
function interleaved({ history, violation, attempts }: Incident): readonly Recorded[] {
  const order = orderOf(history, violation);
  return attempts.filter(({ attempt }) => order?.attempts.includes(attempt.id));
}
