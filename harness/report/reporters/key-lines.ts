/** What the keyed routes of a journey do in the situations of a contract, and which of those were not checked. */
import { grouped } from "../../core/grouped.ts";
import type { Report } from "../report.ts";
import { fewNames } from "./few-names.ts";

const MAIN = [
  ...["retry-after-answer", "duplicates-against-slow-handler", "other-payload-after-completion"],
  ...["missing-key", "same-key-other-caller", "failure-before-effect"],
];

interface Told {
  readonly route: string;
  readonly situation: string;
  readonly text: string;
}

/** At most two sentences. `isBrief`: the first has only the main situations. */
export function keyNotes({ routes = [] }: Pick<Report, "routes">, isBrief = false): readonly string[] {
  const keyed = routes.flatMap(({ route, key }) => (key ? { route, ...key } : []));
  const told = (field: "got" | "notChecked"): readonly Told[] =>
    keyed.flatMap(({ route, checks }) =>
      checks.flatMap(({ scenario, situation, [field]: text }) => {
        const isShown = text !== undefined && (!isBrief || field === "notChecked" || MAIN.includes(scenario));
        return isShown ? { route, situation, text } : [];
      }),
    );
  const tested = keyed.filter(({ checks }) => checks.length > 0).map(({ route }) => route);
  const where = (same: readonly Told[]): string => {
    const own = [...new Set(same.map(({ route }) => route))];
    return own.length < tested.length ? ` on ${fewNames(own)}` : "";
  };
  const got = [...grouped(told("got"), ({ situation }) => situation)].map(([situation, all]) => {
    const responses = [...grouped(all, ({ text }) => text)].map(([text, same]) => text + where(same));
    return `${situation}: ${responses.join(", ")}`;
  });
  const gaps = [
    ...keyed.flatMap(({ route, notChecked }) => (notChecked ? `the key of ${route} (${notChecked})` : [])),
    ...[...grouped(told("notChecked"), ({ text }) => text)].map(
      ([text, same]) => `${[...new Set(same.map(({ situation }) => situation))].join(", ")}${where(same)} (${text})`,
    ),
  ];
  return [
    ...(got.length > 0 ? [`keys of ${fewNames(tested)}: ${got.join("; ")}`] : []),
    ...(gaps.length > 0 ? [`not checked: ${gaps.join("; ")}`] : []),
  ];
}
