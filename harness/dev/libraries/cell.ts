/** One cell of the table: what the run and the plain script saw of one library in one situation. */
import type { Target } from "../../model/target/target.ts";
import { isDocumented } from "./documented.ts";
import type { PlainResult } from "./plain/results.ts";
import type { Played, Sighting } from "./sightings.ts";
import { type Situation, SYMPTOM_IDS, type Symptom } from "./vocabulary.ts";

export interface Observed {
  readonly sightings: readonly Sighting[];
  readonly played: readonly Played[];
  readonly plain: readonly PlainResult[];
}

export interface Cell {
  readonly situation: Situation;
  readonly state: "found" | "clean" | "undecided" | "masked" | "not-tested";
  /** The worst first. */
  readonly findings: readonly Finding[];
  readonly played: readonly Played[];
  readonly plain: readonly PlainResult[];
}

export interface Finding {
  readonly symptom: Symptom;
  readonly isDocumented: boolean;
  /** Empty: only the plain script saw it. */
  readonly sightings: readonly Sighting[];
  /** Empty: it is unconfirmed. */
  readonly confirmations: readonly PlainResult[];
}

export function cellOf(target: Target, situation: Situation, observed: Observed): Cell {
  const here = <One extends { readonly situation: Situation }>(all: readonly One[]): readonly One[] =>
    all.filter((one) => one.situation === situation);
  const [played, plain] = [here(observed.played), here(observed.plain)];
  const all = SYMPTOM_IDS.map(
    (symptom): Finding => ({
      symptom,
      isDocumented: isDocumented(target, situation, symptom),
      sightings: here(observed.sightings).filter((one) => one.symptom === symptom),
      confirmations: plain.filter(({ symptoms }) => symptoms.includes(symptom)),
    }),
  ).filter(({ sightings, confirmations }) => sightings.length > 0 || confirmations.some((one) => !one.onlyConfirms));
  // What every plain retry suffers says nothing new about another situation, unless the cell would look clean.
  const own = all.filter(({ symptom }) => situation === "retry" || !isOfEveryRetry(symptom, observed));
  const findings = own.length > 0 ? own : all;
  // A library that refuses every retry also refuses another payload or user, without comparing anything.
  const isMasked = (situation === "payload" || situation === "user") && isOfEveryRetry("refused", observed);
  const state = findings.length > 0 ? "found" : isMasked ? "masked" : stateWithoutFindings(played);
  return { situation, state, findings, played, plain };
}

function isOfEveryRetry(symptom: Symptom, { plain }: Observed): boolean {
  return plain.some(({ situation, symptoms }) => situation === "retry" && symptoms.includes(symptom));
}

function stateWithoutFindings(played: readonly Played[]): Cell["state"] {
  if (played.length === 0) return "not-tested";
  return played.some(({ isDecided }) => isDecided) ? "clean" : "undecided";
}
