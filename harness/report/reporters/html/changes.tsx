/** The first lines of a run with known failures: what is new, fixed, or newly untested. */

import type { VNode } from "preact";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { failureCounts, knownLines, resultOf, withheldText } from "../failures/known-text.ts";
import { List } from "./lists.tsx";

export function Changes({ report }: { report: Report }): VNode {
  const doubt = resultOf(report) === "inconclusive" && !withheldText(report) ? ", but a part is undecided" : "";
  return (
    <section id="changes" class="first" aria-labelledby="changes-says">
      <h1 id="changes-says">{capitalized(failureCounts(report)) + doubt}</h1>
      <List items={knownLines(report).map(capitalized)} />
    </section>
  );
}
