/** Functions that both judges use for their questions to the user. */

import { grouped } from "../../core/grouped.ts";
import type { Question } from "../run/footprint.ts";
import { routeAt } from "../run/outbound.ts";
import { isMail, placeInWords } from "../run/plain-places.ts";
import { HARM_IDS } from "../target/harm.ts";

/** Merges the questions that have the same name. */
export function joinedQuestions(questions: readonly Question[]): readonly Question[] {
  return [...grouped(questions, ({ name }) => name).values()].map((same) => ({
    ...same[0],
    choices: same.reduce((most, { choices }) => (choices.length > most.length ? choices : most), same[0].choices),
    harms: HARM_IDS.filter((harm) => same.some(({ harms }) => harms.includes(harm))),
  }));
}

/** The reason why open questions about these tables and calls prevent a pass. Empty if there are none. */
export function unclearPlaceReasons(places: readonly string[]): readonly string[] {
  if (places.length === 0) return [];
  const others = places.filter((place) => !isMail(place));
  const steps = others.every((place) => routeAt(place).dependency !== "") ? "calls" : "writes";
  const subjects = [
    ...(others.length > 0 ? [`${steps} to ${others.join(", ")}`] : []),
    ...places.filter(isMail).map(placeInWords),
  ];
  return [
    `Idemproof cannot tell whether ${subjects.join(" and ")} are effects: answer each question with one of its lines`,
  ];
}
