/**
 * A repair is advice that makes a claim about the service. A report shows it only if the history contains the facts
 * that it requires.
 */
import type { Recorded } from "../../../model/run/history.ts";
import type { RecipeNeeds } from "./experiment.ts";
import type { Incident } from "./incident.ts";
import type { KeyStatement } from "./statements.ts";

export interface Repair {
  /** The id in report.json. The deliberately broken services in targets/zoo also use it to declare their repair. */
  readonly id: string;
  /** The advice in one line. It must not claim anything about the service's code that the evidence does not prove. */
  readonly title: string;
  /** Example code with generic names. The report shows example SQL only if the service's own statements are unknown. */
  readonly code: string;
  readonly text: string;
  /** The statement of the service to quote in the facts. */
  readonly statement?: KeyStatement;
  /**
   * The advice puts the key and the effect into one transaction. If they are in different stores, the report adds that.
   */
  readonly needsKeyBesideEffect?: true;
  /** The conditions that a minimised failure must meet to get this repair. Default: none. */
  readonly recipe?: RecipeNeeds;
  /** A check from preconditions.ts. If the facts come from the scenario, it must also hold in the minimised trial. */
  readonly precondition?: (incident: Incident) => boolean;
  /** Other repairs whose symptoms this defect also produces. Their violations are grouped under this repair's cause. */
  readonly explains?: readonly Repair[];
  /** Finds the facts that justify this repair. Returns null if the history lacks any of them. */
  evidence(incident: Incident): Evidence | null;
}

export interface Evidence {
  /** Sentences that a reader can check against the history. */
  readonly facts: readonly string[];
  /** The attempts that show the facts. */
  readonly attempts: readonly Recorded[];
  /** Replaces the text of the repair, if the trace shows more exactly what is missing. */
  readonly text?: string;
  /** Replaces the repair's title, if that assumes something that this service lacks. */
  readonly title?: string;
  /**
   * A more specific repair that also fits these facts. If the run proves that repair elsewhere, the violation is
   * grouped under it.
   */
  readonly rival?: Repair;
}
