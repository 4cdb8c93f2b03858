/** Finds what the report says about the change itself: its lines, its other statements, and the problems that it fixes. */
import type { ChangeFacts } from "../../model/run/change-facts.ts";
import type { Since } from "../../model/target/selection.ts";
import type { Judged } from "./base-work.ts";

export function changeFacts(_branch: Judged, _base: Judged | undefined, _since: Since | undefined): ChangeFacts {
  return {};
}
