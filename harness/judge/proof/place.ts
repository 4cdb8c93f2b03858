/** A place of a run's record into which defects can be planted. */
import type { Question } from "../../model/run/footprint.ts";
import type { RunHistory } from "../../model/run/history.ts";
import type { PlaceProof } from "../../model/run/proof.ts";
import { WRONG_AMOUNT_FACTOR } from "../../model/run/tolerances.ts";

export type Defect = "second" | "missing" | "wrong-amount";

/** An acknowledged operation, or a trial of a group, that has the usual write. */
export interface Victim {
  /** Its index in the scenarios of the run. */
  readonly scenario: number;
  readonly reference: string;
  /** It had several attempts or messages. */
  readonly isRetried: boolean;
  /** A fault or a failure may have interrupted it. */
  readonly isDisturbed: boolean;
  /** Only for a trial with a fault: its words, and the defects that this fault may cause in a correct service. */
  readonly fault?: { readonly words: string; readonly excuses: Place["excuses"] };
}

export interface Place extends Pick<PlaceProof, "operation" | "name" | "amount"> {
  /** Why the target file or the evidence allows a defect here. A name is never a reason. */
  readonly excuses: Readonly<Partial<Record<Defect, string>>>;
  /** The lines that answer the question if a defect passes here. */
  readonly choices: Question["choices"];
  /** What else would let a run notice a defect here. */
  readonly advice?: string;
  readonly victims: readonly Victim[];
  /** Its writes name no operation, so a defect may show in any scenario of the victim's environment. */
  readonly isShared?: boolean;
  /** Its writes are booked by their time. A defect mostly shows in the victim's scenario, and else in a later one. */
  readonly isBookedByTime?: boolean;
  /** What the policy of its route alone makes of the defect. That saves judging all other routes again. */
  foresee?(defect: Defect, victims: readonly Victim[]): "fails" | "asks" | undefined;
  /** A copy of the record in which each victim has the defect. Null: there is no such defect here. */
  plant(defect: Defect, victims: readonly Victim[]): RunHistory | null;
}

/** Finds the places of one source. `recorded` is the run as it was read, and `tallied` has its footprints too. */
export type PlaceFinder = (recorded: RunHistory, tallied: RunHistory) => readonly Place[];

/** What each defect multiplies an effect by. */
export const FACTORS: Readonly<Record<Defect, number>> = { second: 2, missing: 0, "wrong-amount": WRONG_AMOUNT_FACTOR };

export function allExcused(reason: string): Place["excuses"] {
  return { second: reason, missing: reason, "wrong-amount": reason };
}
