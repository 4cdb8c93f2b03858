/**
 * Finds calls that cancel each other out, as when the loser of a race is charged and then refunded. Such a pair is not
 * an effect.
 */
import { grouped } from "../../../core/grouped.ts";
import { siteOf } from "../../../model/run/outbound.ts";
import { namesInText } from "../../../service/mocks/names.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import type { BookedCall } from "./bookings.ts";

/**
 * The calls that undo an earlier call of their trial, and the calls that they undo. A call that a member also makes
 * alone is never an undo.
 */
export function undoneCalls(booked: readonly BookedCall[]): ReadonlySet<SeenCall> {
  const effects = booked.filter(({ call }) => call.result === "executed");
  const usual = new Set(effects.flatMap(({ trial, call }) => (trial?.sentCount === 1 ? siteOf(call) : [])));
  const undone = new Set<SeenCall>();
  for (const [trial, own] of grouped(effects, (one) => one.trial)) {
    const calls = own.map(({ call }) => call);
    for (const undo of trial === null ? [] : calls.filter((call) => !usual.has(siteOf(call)))) {
      const earlier = calls.filter((call) => call.at < undo.at && call.dependency === undo.dependency);
      const charges =
        trial === null
          ? []
          : chargesOf(
              undo,
              earlier.filter((call) => usual.has(siteOf(call))),
              trial,
            );
      // A second refund of the same charge is not removed, so it counts as an extra effect.
      if (charges.length > 0 && !charges.some((one) => undone.has(one)))
        for (const call of [undo, ...charges]) undone.add(call);
    }
  }
  return undone;
}

/**
 * The calls that `undo` reverses. For a preset they are known. Otherwise `undo` must contain an id that exactly one
 * earlier call used or created.
 */
function chargesOf(undo: SeenCall, earlier: readonly SeenCall[], trial: Trial): readonly SeenCall[] {
  const { undoes } = undo.made;
  if (undo.noun !== "call") return earlier.filter(({ made }) => undoes !== undefined && made.id === undoes);
  const ofTrial = namesInText([trial.marker, ...Object.values(trial.values)].join(" "));
  const having = undo.names
    .filter((name) => !ofTrial.includes(name))
    .map((name) => earlier.filter(({ names, made }) => names.includes(name) || made.names?.split(" ").includes(name)));
  return having.find(({ length }) => length === 1) ?? [];
}
