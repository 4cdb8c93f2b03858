/** What the keyed routes of a journey do in the situations of a contract, and which of those were not checked. */
import { grouped } from "../../core/grouped.ts";
import type { Report } from "../report.ts";
import { fewNames } from "./few-names.ts";

const MAIN = [
  ...["retry-after-answer", "duplicates-against-slow-handler", "other-payload-after-completion"],
  ...["missing-key", "same-key-other-caller", "failure-before-effect"],
];

/** More of them make a line that fills the screen. */
const BRIEF_GAPS_MAX = 2;

interface Told {
  readonly route: string;
  readonly situation: string;
  readonly text: string;
  readonly isMain: boolean;
}

interface KeyGap {
  readonly topic: string;
  readonly why: string;
}

type Routes = Pick<Report, "routes">;

/** At most two sentences. `isBrief`: the first has only the main situations, and the second only the first gaps. */
export function keyNotes(report: Routes, isBrief = false): readonly string[] {
  const gaps = keyGaps(report).map(({ topic, why }) => `${topic} (${why})`);
  const shown = isBrief ? gaps.slice(0, BRIEF_GAPS_MAX) : gaps;
  const more = gaps.length > shown.length ? `; and ${gaps.length - shown.length} more: --verbose` : "";
  return [...keyResponses(report, isBrief), ...(gaps.length > 0 ? [`not checked: ${shown.join("; ")}${more}`] : [])];
}

/** At most one sentence. */
export function keyResponses(report: Routes, isBrief = false): readonly string[] {
  const shown = told(report, "got").filter(({ isMain }) => isMain || !isBrief);
  const got = [...grouped(shown, ({ situation }) => situation)].map(([situation, all]) => {
    const responses = [...grouped(all, ({ text }) => text)].map(([text, same]) => text + where(report, same));
    return `${situation}: ${responses.join(", ")}`;
  });
  return got.length > 0 ? [`keys of ${fewNames(testedRoutes(report))}: ${got.join("; ")}`] : [];
}

/** Whole routes come first, and then the main situations. */
export function keyGaps(report: Routes): readonly KeyGap[] {
  const situations = told(report, "notChecked").toSorted((one, other) => Number(other.isMain) - Number(one.isMain));
  return [
    ...(report.routes ?? []).flatMap(({ route, key }) =>
      key?.notChecked ? { topic: `the key of ${route}`, why: key.notChecked } : [],
    ),
    ...[...grouped(situations, ({ text }) => text)].map(([why, same]) => ({
      topic: `${[...new Set(same.map(({ situation }) => situation))].join(", ")}${where(report, same)}`,
      why,
    })),
  ];
}

function told({ routes = [] }: Routes, field: "got" | "notChecked"): readonly Told[] {
  return routes.flatMap(({ route, key }) =>
    (key?.checks ?? []).flatMap(({ scenario, situation, [field]: text }) =>
      text === undefined ? [] : { route, situation, text, isMain: MAIN.includes(scenario) },
    ),
  );
}

function testedRoutes({ routes = [] }: Routes): readonly string[] {
  return routes.flatMap(({ route, key }) => (key?.checks.length ? route : []));
}

function where(report: Routes, same: readonly Told[]): string {
  const own = [...new Set(same.map(({ route }) => route))];
  return own.length < testedRoutes(report).length ? ` on ${fewNames(own)}` : "";
}
