/** Adds `fuzz` results to a report: the size of the search, and the generated sequence behind each violation. */

import type { Judgement } from "../../../model/judging/judgement.ts";
import { commandAgain } from "../../../model/run/command-again.ts";
import type { Report, ReportedViolation } from "../../../report/report.ts";
import { searchedIn, sequencesBehind, sequencesIn, sequencesText } from "../../judge/search.ts";
import { sequenceWords } from "./sequence-words.ts";

export function searchIn({ history }: Judgement): Pick<Report, "fuzz"> {
  const searched = searchedIn(history.scenarios);
  const sequences = searched.flatMap(sequencesIn);
  const fuzz = {
    sequences: sequences.length,
    steps: sequences.flatMap(({ steps }) => steps).length,
    faults: searched.flatMap(({ faults }) => faults).filter(({ phase, replica }) => phase !== null || replica !== null)
      .length,
    leftOut: searched.flatMap(({ scenario }) => scenario.batch?.leftOut ?? []),
  };
  return searched.length === 0 ? {} : { fuzz };
}

/** Adds the generated sequence to a violation from `fuzz`. Returns other violations unchanged. */
export function withSequence(violation: ReportedViolation, { scenarios: batches }: Judgement): ReportedViolation {
  const history = batches.find((one) => one.history.scenario.id === violation.scenario)?.history;
  const [sequence] = history?.scenario.batch === undefined ? [] : sequencesBehind(history, violation);
  if (history === undefined || sequence === undefined) return violation;
  const repeats = batches.filter(
    (one) =>
      one.history.scenario.batch?.purpose === "confirm" && sequencesText(one.history) === JSON.stringify([sequence]),
  );
  const again = { times: repeats.length, failed: repeats.filter(({ result }) => result === "fail").length };
  return {
    ...violation,
    repeat: commandAgain(history.run),
    sequence: {
      steps: sequenceWords(sequence, history.run.callers),
      batch: [...sequencesIn(history)],
      ...(history.scenario.batch?.purpose !== "replay" && { again }),
    },
  };
}
