/** Makes report.html from a judgement and its history. */

import { clientPage } from "../../clients/report/client-page.tsx";
import { recordedPlaces } from "../../history/recorded-places.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { excerptsOf } from "../../operations/report/failures/make-excerpt.ts";
import type { Excerpt } from "../../report/failures/excerpt.ts";
import type { Report } from "../../report/report.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";

/** `history` is the path of the judged history file. `judgement` is null if the run tested a client program. */
export async function pageOf(report: Report, judgement: Judgement | null, history: string): Promise<string> {
  if (judgement === null) return clientPage(report);
  return htmlReport(report, await withPlaces(excerptsOf(judgement, report), history));
}

/** Adds to each request its line numbers in the history file, and all its response headers. */
export async function withPlaces(excerpts: readonly Excerpt[], history: string): Promise<readonly Excerpt[]> {
  const ids = new Set(excerpts.flatMap(({ requests }) => requests.map(({ id }) => id)));
  const places = await recordedPlaces(history, ids);
  return excerpts.map((excerpt) => ({
    ...excerpt,
    requests: excerpt.requests.map((request) => {
      const place = places.get(request.id);
      if (place === undefined) return request;
      const lines = [place.invokedLine, place.completedLine].filter((line) => line !== null);
      return { ...request, lines, answer: { ...request.answer, headers: place.headers } };
    }),
  }));
}
