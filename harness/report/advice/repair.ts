/** A repair is a claim about the service. It appears only where the history has the facts that it requires. */
import type { Recorded } from "../../model/run/history.ts";
import type { Incident } from "./incident.ts";

export interface Repair {
  /** Published in report.json, and declared by the targets of the zoo. */
  readonly id: string;
  /** What to do. It says nothing about the present code that the facts do not prove. */
  readonly title: string;
  /** An example, in the words of a typical service. */
  readonly code: string;
  readonly text: string;
  /** The facts that `evidence` looks for, in words. */
  readonly requires: string;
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
  /** These facts also fit this narrower repair. Where the run proves that one, the violation joins its cause. */
  readonly rival?: Repair;
}
