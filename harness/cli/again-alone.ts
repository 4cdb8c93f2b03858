/** Repeats one failure in runs of its own, and counts how often it fails. */

import type { RecordedViolation } from "../api/failures/recorded-violation.ts";
import { countOf, type Repeat, replayVerdict } from "../api/failures/replay.ts";
import { escaped } from "../core/escaped.ts";
import { interleavingTitle } from "../report/reporters/failures/interleaving-text.ts";
import type { Listed } from "./again-failures.ts";
import type { Outcome } from "./again-journeys.ts";
import { type Repeating, repeatsOf } from "./repeats.ts";

export async function recheckAlone(
  replay: RecordedViolation,
  { open }: Listed,
  options: Repeating,
  signal: AbortSignal,
): Promise<Outcome> {
  const { violation, report, ofRecipe, notes } = replay;
  // A count may take long, so it shows each repeat as it ends.
  const tell = (line: string): void => void (options.endsAtFailure || process.stderr.write(`${escaped(line)}\n`));
  tell(`each repeat runs ${playedIn(replay)}`);
  const repeats = await repeatsOf(replay, options, signal, (repeat, number) =>
    tell(`  ${number}/${options.times}  ${inWords(repeat)}`),
  );
  // Omits the violation id for a journey, because the headline already names the route.
  const id = violation.route ? "" : `, ${violation.id}`;
  const count = `${report.target}${id}: failed again in ${countOf(repeats, "failed")} of ${repeats.length}`;
  if (signal.aborted) tell(`interrupted after ${repeats.length} of ${options.times}. ${count}`);
  const evidence = [count, ...notes.map((note) => `note: ${note}`)];
  const verdict = replayVerdict(repeats);
  if (verdict === "pass" || verdict === "fail")
    return { state: verdict === "pass" ? "fixed" : "still-fails", lines: evidence };
  const doubts = repeats.flatMap((one) => (one.result === "inconclusive" ? one.because : [])).slice(0, 1);
  const isSearched = violation.searchedBy !== undefined && !ofRecipe && !violation.route;
  const remedy =
    open && isSearched ? [`If that passes, remove ${open.directory} to close the failures of this target`] : [];
  return { state: "cannot-tell", lines: [...evidence, ...doubts, ...remedy] };
}

function playedIn({ recipe, violation, ofRecipe }: RecordedViolation): string {
  const { order, sequence, route } = violation;
  if (violation.isOfJourney) return `${violation.scenario} on ${violation.operation}, after a new recording`;
  if (route)
    return `${ofRecipe ? "this trial on a new recording. If it never fails, Idemproof plays " : ""}all trials of ${route.name}`;
  if (ofRecipe !== undefined)
    return `the recipe with a new object: ${ofRecipe.words.join(", ")}. If it never fails, the whole scenario ${violation.scenario} runs too`;
  if (order !== undefined) return `the same interleaving with a new key: ${interleavingTitle(order)}`;
  if (sequence !== undefined) return "the same generated sequence with new keys";
  const { seed, rounds, samples, concurrency } = recipe.size;
  return `the whole scenario ${violation.scenario} as in the run: seed ${seed}, ${rounds} rounds, ${samples} samples, bursts of up to ${concurrency} requests`;
}

function inWords(repeat: Repeat): string {
  switch (repeat.result) {
    case "failed":
      return `failed again: ${repeat.because}`;
    case "held":
      return "held";
    case "inconclusive":
      return `inconclusive: ${repeat.because}`;
  }
}
