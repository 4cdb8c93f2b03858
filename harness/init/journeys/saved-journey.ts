/** Saves requests that have worked as `NAME.journey.yaml`, and adds that journey to the target file. */

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { replaceFiles } from "../../core/replace-files.ts";
import type { SavedStep } from "../../model/target/journeys.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";
import { comment, entries } from "../proposal/yaml-lines.ts";
import { changed } from "../recovery/lead.ts";
import { type LeftOut, leftOutNote } from "../requests/plan.ts";
import type { Session } from "../session.ts";
import type { Summary } from "../summary.ts";
import { initJourneys } from "./journeys.ts";
import { freeName, isByHand } from "./wanted-journeys.ts";

/** The steps of a new journey. */
export interface Made {
  readonly steps: readonly SavedStep[];
  /** The values for the service's variables with which a step may sign. */
  readonly secrets: Readonly<Record<string, string>>;
  readonly leftOut: readonly LeftOut[];
  readonly notes: readonly string[];
}

const HEAD = "Saved by `idemproof init`. Each run plays these requests. Read the file before you commit it.";

/** `origin` is the file that the requests came from, after which the journey is named. */
export async function initSavedJourney(
  first: Given,
  made: Made,
  origin: string,
  known: readonly string[],
  session: Session,
): Promise<Summary> {
  const { options, output } = session;
  const pathOf = (one: string): string => join(dirname(output.path), `${one}.journey.yaml`);
  const isTaken = (one: string): boolean => Object.hasOwn(first.journeys ?? {}, one) || existsSync(pathOf(one));
  const name = freeName(origin, isTaken);
  replaceFiles([{ path: pathOf(name), content: journeyText(made.steps), mustBeNew: true }]);
  const given = {
    ...withVariablesOf(made, first, `for the journey ${name}`),
    isInstalled: true,
    journeys: { ...first.journeys, [name]: { file: `${name}.journey.yaml` } },
  };
  const notes = [...known, ...made.notes, ...made.leftOut.map(leftOutNote)];
  // After a failure, the next try makes the journey again. A manual recording stays, because no other copy exists.
  const drafted = isByHand(options) ? given : first;
  try {
    const summary = await initJourneys(given, notes, session, {
      untested: made.leftOut.map(({ line }) => line),
      drafted,
    });
    return { ...summary, notes: [...summary.notes, `wrote ${pathOf(name)}: read it before you commit it`] };
  } catch (error) {
    if (drafted === first && !output.isComplete) await rm(pathOf(name));
    throw error;
  }
}

/** Adds the variables that the steps read to `start.env`, because a journey gets the variables of the service. */
function withVariablesOf({ steps, secrets }: Made, given: Given, why: string): Given {
  const start = mapIn(given.place, ["start"]);
  const read = JSON.stringify(steps.map(({ request }) => request)).match(/(?<=(?<!\$)\$\{env:)\w+/g) ?? [];
  const signing = Object.entries(secrets).filter(([one]) =>
    steps.some(({ sign }) => sign?.secret === `\${env:${one}}`),
  );
  const env = {
    ...Object.fromEntries(signing),
    ...mapIn(start, ["env"]),
    ...Object.fromEntries(read.map((one) => [one, `\${env:${one}}`])),
  };
  return changed(given, "", { ...start, env }, why).given;
}

function journeyText(steps: readonly SavedStep[]): string {
  const lines = steps.flatMap((step) => entries(step).map((line, index) => `  ${index === 0 ? "-" : " "} ${line}`));
  return `${[comment(HEAD), "steps:", ...lines].join("\n")}\n`;
}
