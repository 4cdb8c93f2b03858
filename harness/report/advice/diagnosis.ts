/** What the history proves about a violation: its attempts, its trigger, and perhaps its repair. */
import type { Judgement } from "../../judge/judge.ts";
import type { FaultWindow, Recorded } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { orderOf } from "../reported-interleaving.ts";
import type { Trigger } from "../trigger.ts";
import { controlsOf } from "./controls.ts";
import { faultsAround } from "./faults.ts";
import { type Incident, type IncidentReader, incidentReader, inOrder } from "./incident.ts";
import { provingAttempts, triggerOf } from "./proof.ts";
import type { Evidence, Repair } from "./repair.ts";
import { repairsFor } from "./repairs/list.ts";

export interface Diagnosis extends Evidence {
  readonly repair: Repair | null;
  readonly trigger: Trigger;
  readonly faults: readonly FaultWindow[];
}

type Diagnose = (scenario: string, invariant: string, violation: Violation) => Diagnosis;

const NONE: Diagnosis = { repair: null, facts: [], attempts: [], trigger: "plain", faults: [] };

export function diagnoser(judgement: Judgement): Diagnose {
  const controls = controlsOf(judgement);
  const readers = new Map<string, IncidentReader>();
  return (scenario, invariant, violation) => {
    const history = judgement.history.scenarios.find((one) => one.scenario.id === scenario);
    if (history === undefined) return NONE;
    const read = readers.get(scenario) ?? incidentReader(history, controls);
    readers.set(scenario, read);
    const incident = read(invariant, violation);
    return incident === null ? NONE : diagnosisOf(incident);
  };
}

function diagnosisOf(incident: Incident): Diagnosis {
  const found = provenRepair(incident) ?? { repair: null, facts: [], attempts: provingAttempts(incident) };
  const attempts = inOrder([...found.attempts, ...interleaved(incident)]);
  const faults = found.repair === null ? incident.faults : faultsAround(incident.history, attempts);
  return { ...found, attempts, faults, trigger: triggerOf(incident, attempts, faults) };
}

function provenRepair(incident: Incident): (Evidence & { readonly repair: Repair }) | null {
  for (const repair of repairsFor(incident.invariant)) {
    const evidence = repair.evidence(incident);
    if (evidence !== null) return { ...evidence, repair };
  }
  return null;
}

/** The two attempts whose statements the report shows. */
function interleaved({ history, violation, attempts }: Incident): readonly Recorded[] {
  const order = orderOf(history, violation);
  return attempts.filter(({ attempt }) => order?.attempts.includes(attempt.id));
}
