/** Makes report.html from a judgement and its history. */

import { clientPage } from "../../clients/report/client-page.tsx";
import { recordedPlaces } from "../../history/recorded-places.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { excerptsOf as storiesOf } from "../../operations/report/failures/make-excerpt.ts";
import type { Excerpt as Story } from "../../report/failures/excerpt.ts";
import type { Report } from "../../report/report.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";

/** `history` is the path of the judged history file. `judgement` is null if the run tested a client program. */
export async function pageOf(report: Report, judgement: Judgement | null, history: string): Promise<string> {
  if (judgement === null) return clientPage(report);
  return htmlReport(report, await withPlaces(storiesOf(judgement, report), history));
}

/** Adds to each request its line numbers in the history file, and all its response headers. */
export async function withPlaces(stories: readonly Story[], history: string): Promise<readonly Story[]> {
  const ids = new Set(stories.flatMap(({ requests }) => requests.map(({ id }) => id)));
  const places = await recordedPlaces(history, ids);
  return stories.map((story) => ({
    ...story,
    requests: story.requests.map((request) => {
      const place = places.get(request.id);
      if (place === undefined) return request;
      const lines = [place.invokedLine, place.completedLine].filter((line) => line !== null);
      return { ...request, lines, answer: { ...request.answer, headers: place.headers } };
    }),
  }));
}
