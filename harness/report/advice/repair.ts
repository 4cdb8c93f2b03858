/**
 * A repair makes a claim about the service. So a report shows it only if the history contains the facts that it
 * requires.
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
  /** The facts name this statement of the service. */
  readonly statement?: KeyStatement;
  /** Its text puts the key and the effect into one transaction. If their stores differ, the advice says so. */
  readonly needsKeyBesideEffect?: true;
  /** The facts that `evidence` looks for, in words. */
  readonly requires: string;
  /** A failure that was minimised gets this repair only with such a recipe. Default: with any. */
  readonly recipe?: RecipeNeeds;
  /** From preconditions.ts. It must hold in the trial too, if the facts come from the scenario. */
  readonly precondition?: (incident: Incident) => boolean;
  /** This defect also produces the facts of these repairs, so their violations join its cause. */
  readonly explains?: readonly Repair[];
  /** Null: the history lacks one of the facts. */
  evidence(incident: Incident): Evidence | null;
}

export interface Evidence {
  /** Sentences that a reader can check against the history. */
  readonly facts: readonly string[];
  /** The attempts that show them. */
  readonly attempts: readonly Recorded[];
  /** Replaces the text of the repair, if the trace shows more exactly what is missing. */
  readonly text?: string;
  /** Replaces its title, if the usual one assumes something that this service lacks. */
  readonly title?: string;
  /** These facts also fit this more specific repair. If the run proves that repair, the violation joins its cause. */
  readonly rival?: Repair;
}
