/** Describes a step of a handler, or a fault at that step, for messages. */
import { FAULT_FORMS } from "./fault-form.ts";
import type { HandlerFault, HandlerPoint } from "./trial-plan.ts";

export const ORDINALS = ["first", "second", "third", "fourth"];
const POINTS = {
  write: "write to",
  read: "read of",
  commit: "commit of",
  call: "call to",
  lookup: "call to",
  response: "response to",
};

export function faultInWords({ id, form, at, isAfter, thenKills }: HandlerFault): string {
  const point = pointInWords(at);
  if (form !== undefined) return `${FAULT_FORMS[form].name} its ${point}`;
  if (id === "call-failed") return `a failed ${point}${thenKills ? " and a kill before the retry" : ""}`;
  if (id === "response-lost") return "a lost response";
  if (id === "reply-lost") return `a lost reply to its ${point}`;
  if (at.kind === "call" && isAfter === undefined) return `a kill during its ${point}`;
  return id === "kill" ? `a kill ${isAfter ? "after" : "before"} its ${point}` : `a refused ${point}`;
}

export function pointInWords({ kind, place, nth = 1, isLate }: HandlerPoint): string {
  return `${nth > 1 ? `${ORDINALS[nth - 1] ?? `${nth}th`} ` : ""}${isLate ? "background " : ""}${POINTS[kind]} ${place}`;
}
