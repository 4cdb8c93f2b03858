/**
 * A repair is advice that makes a claim about the service. A report shows it only if the history contains the facts
 * that it requires.
 */
import type { Recorded } from "../../model/run/history.ts";
import type { RecipeNeeds } from "./experiment.ts";
import type { Incident } from "./incident.ts";
import type { KeyStatement } from "./statements.ts";

export interface Repair {
  /** Published in report.json, and declared by the targets of the zoo. */
  readonly id: string;
  /** What to do. It says nothing about the present code that the facts do not prove. */
  readonly title: string;
  /** An example, with the names of a typical service. SQL is shown only if the service's own statements are unknown. */
  readonly code: string;
  readonly text: string;
  /** The statement of the service to quote in the facts. */
  readonly statement?: KeyStatement;
  /**
   * The advice puts the key and the effect into one transaction. If they are in different stores, the report adds that.
   */
  readonly needsKeyBesideEffect?: true;
  /** The facts that `evidence` looks for, in words. */
  readonly requires: string;
  /** The conditions that a minimised failure must meet to get this repair. Default: none. */
  readonly recipe?: RecipeNeeds;
  /** A check from preconditions.ts. If the facts come from the scenario, it must also hold in the minimised trial. */
  readonly precondition?: (incident: Incident) => boolean;
  /** This defect also produces the facts of these repairs, so their violations join its cause. */
  readonly explains?: readonly Repair[];
  /** Null: the history lacks one of the facts. */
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
  /** These facts also fit this more specific repair. If the run proves that repair, the violation joins its cause. */
  readonly rival?: Repair;
}
