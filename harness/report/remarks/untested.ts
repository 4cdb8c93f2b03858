/** What a report says about the routes in `untested` of the target file. It changes no verdict. */
import type { RunFacts } from "../../model/run/event.ts";
import { fewNames } from "../reporters/few-names.ts";

/** The maximum number of routes to name. The target file lists them all. */
const NAMED_MAX = 6;

export function untestedTexts({ untested }: Pick<RunFacts, "untested">): readonly string[] {
  return untested === undefined ? [] : [`the target file leaves ${fewNames(untested, NAMED_MAX)} untested`];
}
