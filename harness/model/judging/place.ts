/** A table, column, query, or route in a run's history at which the self-check can plant defects. */
import type { Question } from "../run/footprint.ts";
import type { RunHistory } from "../run/history.ts";
import type { PlaceProof, Reaction } from "../run/proof.ts";
import { WRONG_AMOUNT_FACTOR } from "../run/tolerances.ts";

export type Defect = "second" | "missing" | "wrong-amount";

/** An acknowledged operation, or a group's trial, that has the normal write and can receive a defect. */
export interface Victim {
  /** The index of the victim's scenario in the run. */
  readonly scenario: number;
  readonly reference: string;
  /** The victim had several attempts or messages. */
  readonly isRetried: boolean;
  /** A fault or a failure may have interrupted the victim. */
  readonly isDisturbed: boolean;
  /** For a trial with a fault: its description, and the defects that the fault may cause in a correct service. */
  readonly fault?: { readonly words: string; readonly excuses: Place["excuses"] };
}

export interface Place extends Pick<PlaceProof, "operation" | "name" | "amount"> {
  /** Why the target file or the evidence allows a defect here. A table's name alone never does. */
  readonly excuses: Readonly<Partial<Record<Defect, string>>>;
  /** The lines of the target file to suggest if a defect goes unnoticed here. */
  readonly choices: Question["choices"];
  /** Further advice on how to make a defect at this place detectable. */
  readonly advice?: string;
  readonly victims: readonly Victim[];
  /** The writes do not identify their operation, so a defect may show in any scenario of the victim's environment. */
  readonly isShared?: boolean;
  /**
   * The writes are attributed by time. A defect usually shows in the victim's scenario, and otherwise in a later one.
   */
  readonly isBookedByTime?: boolean;
  /** Predicts the verdict from this route's policy alone, which avoids judging all other routes again. */
  foresee?(defect: Defect, victims: readonly Victim[]): "fails" | "asks" | undefined;
  /** Returns a copy of the history in which each victim has the defect, or null if the defect does not apply here. */
  plant(defect: Defect, victims: readonly Victim[]): RunHistory | null;
}

/** `allowed`: the judge found the defect, but the target file permits it. */
export type Outcome = Reaction | "allowed";

/** What the self-check needs of a judge. */
export interface AnyPlanter {
  readonly places: readonly Place[];
  /** Plants the defect and returns how the judge reacts. Null if the defect does not apply to this place. */
  outcomeOf(place: Place, defect: Defect, victims: readonly Victim[]): Outcome | null;
}

/** Finds the places of one source. `recorded` is the raw history, and `tallied` is the result of `withFootprints`. */
export type PlaceFinder = (recorded: RunHistory, tallied: RunHistory) => readonly Place[];

/** The factor by which each planted defect multiplies the correct count or amount. */
export const FACTORS: Readonly<Record<Defect, number>> = { second: 2, missing: 0, "wrong-amount": WRONG_AMOUNT_FACTOR };

export function allExcused(reason: string): Place["excuses"] {
  return { second: reason, missing: reason, "wrong-amount": reason };
}
