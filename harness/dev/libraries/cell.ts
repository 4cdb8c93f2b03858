/**
 * One cell of the library table. It holds the results for one library in one situation, from the Idemproof run and from
 * the independent script in `plain/`.
 */
import type { Target } from "../../model/target/target.ts";
import { isDocumented } from "./documented.ts";
import type { PlainResult } from "./plain/results.ts";
import type { Played, Sighting } from "./sightings.ts";
import { FORM_IDS, type Form, type Situation, SYMPTOM_IDS, type Symptom } from "./vocabulary.ts";

export interface Observed {
  readonly sightings: readonly Sighting[];
  readonly played: readonly Played[];
  readonly plain: readonly PlainResult[];
}

export interface Cell {
  readonly situation: Situation;
  readonly state: "found" | "clean" | "undecided" | "masked" | "not-tested";
  /** The findings, with the most severe first. */
  readonly findings: readonly Finding[];
  readonly played: readonly Played[];
  readonly plain: readonly PlainResult[];
}

export interface Finding {
  readonly symptom: Symptom;
  readonly form: Form | undefined;
  readonly isDocumented: boolean;
  /** The evidence from the Idemproof run. Empty if only the plain script saw the symptom. */
  readonly sightings: readonly Sighting[];
  /** The evidence from the plain script. Empty if the finding is unconfirmed. */
  readonly confirmations: readonly PlainResult[];
}

export function cellOf(target: Target, situation: Situation, observed: Observed): Cell {
  const here = <One extends { readonly situation: Situation }>(all: readonly One[]): readonly One[] =>
    all.filter((one) => one.situation === situation);
  const [played, plain] = [here(observed.played), here(observed.plain)];
  const forms = situation === "form" ? FORM_IDS : [undefined];
  const all = SYMPTOM_IDS.flatMap((symptom) =>
    forms.map(
      (form): Finding => ({
        symptom,
        form,
        isDocumented: isDocumented(target, situation, symptom, form),
        sightings: here(observed.sightings).filter((one) => one.symptom === symptom && one.form === form),
        confirmations: plain.filter((one) => one.symptoms.includes(symptom) && one.form === form),
      }),
    ),
  ).filter(({ sightings, confirmations }) => sightings.length > 0 || confirmations.some((one) => !one.onlyConfirms));
  // A symptom of every ordinary retry says nothing new about other situations. Omit it there, unless the cell would
  // then look clean.
  const own = all.filter(({ symptom }) => situation === "retry" || !isOfEveryRetry(symptom, observed));
  const findings = own.length > 0 ? own : all;
  // If a library rejects every retry, it also rejects another payload or user without comparing them. That result
  // proves nothing.
  const isMasked = (situation === "payload" || situation === "user") && isOfEveryRetry("refused", observed);
  const state = findings.length > 0 ? "found" : isMasked ? "masked" : stateWithoutFindings(played);
  return { situation, state, findings, played, plain };
}

function isOfEveryRetry(symptom: Symptom, { plain }: Observed): boolean {
  return plain.some(({ situation, symptoms }) => situation === "retry" && symptoms.includes(symptom));
}

function stateWithoutFindings(played: readonly Played[]): Cell["state"] {
  if (played.length === 0) return "not-tested";
  // Several scenarios may make one situation, but each form of response has only one run.
  if (played.some(({ form, isDecided }) => form !== undefined && !isDecided)) return "undecided";
  return played.some(({ isDecided }) => isDecided) ? "clean" : "undecided";
}
