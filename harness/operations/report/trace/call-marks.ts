/** Marks the call that a violation is about, and says how each repeated call differs from the first. */
import { grouped } from "../../../core/grouped.ts";
import { keyOf } from "../../../model/run/outbound.ts";
import type { TracedCall } from "../../../model/run/trace.ts";
import type { Case } from "../../../report/trace/case.ts";
import {
  type Deed,
  isCall,
  isChange,
  isWrite,
  mark,
  note,
  placeOf,
  type Remark,
} from "../../../report/trace/timeline.ts";
import { findingOf } from "../../judge/ledger/call-findings.ts";

const FIELDS_MAX = 5;
const VALUE_CHARACTERS = 80;
const CONTEXT_CHARACTERS = 12;

export function wrongCalls({ own, deeds, violation, history }: Case): readonly Remark[] {
  const isAbout = ({ route, dependency }: TracedCall): boolean =>
    violation.call === undefined || (violation.call.route === route && violation.call.dependency === dependency);
  const routes = [...grouped(own.filter(isCall).filter(isWrite), placeOf).values()];
  const allowed =
    findingOf(history, { ...(violation.call && { call: violation.call }), attempts: violation.attempts })?.allowed ?? 1;
  const others = deeds.filter(isCall).flatMap((deed) => (own.includes(deed) ? [] : deed.step));
  const marks = routes
    .map((all) => all.map(({ step }) => step))
    .flatMap((calls) => (calls.every(isAbout) ? (markOf(calls, allowed, others, violation.kind) ?? []) : []));
  return marks.slice(0, 1);
}

function markOf(
  calls: readonly TracedCall[],
  allowed: number,
  others: readonly TracedCall[],
  kind = "",
): Remark | null {
  const [first, ...later] = calls;
  if (first === undefined) return null;
  const effects = calls.filter(({ result }) => result === "executed");
  const twinOf = (call: TracedCall) => effects.find(({ digest }) => digest !== undefined && digest === call.digest);
  // If a fault-free request makes several calls, find the call that was duplicated.
  const repeated =
    allowed > 1 && effects.length > allowed ? effects.find((one) => (twinOf(one) ?? one) !== one) : undefined;
  const twin = repeated && twinOf(repeated);
  if (repeated !== undefined && twin !== undefined)
    return mark(repeated, (stepOf) => `the same ${repeated.noun} again: ${stepOf(twin)} has taken effect`, twin);
  const [earlier, extra] = [effects[0], effects[allowed]];
  if (earlier !== undefined && extra !== undefined) {
    const what =
      allowed === 1 ? `a second ${extra.noun === "call" ? "effect" : extra.noun}` : `one ${extra.noun} too many`;
    return mark(extra, (stepOf) => `${what}: ${stepOf(earlier)} made the first`, earlier);
  }
  if (kind === "shared-provider-key") {
    const other = others.find(({ key }) => key !== null && key === first.key);
    return mark(first, (stepOf) => `another operation uses this key too${other ? `, in ${stepOf(other)}` : ""}`);
  }
  const refused = later.find(({ result }) => result === "mismatch");
  if (refused !== undefined) return mark(refused, () => "the key of an earlier call, with another payload");
  const rekeyed = later.slice(allowed - 1).find(({ key }) => key !== first.key);
  if (rekeyed !== undefined && kind === "changed-provider-key")
    return mark(rekeyed, (stepOf) => `it repeats ${stepOf(first)} under another key`);
  if (kind === "missing-provider-key" && keyOf(first) === null)
    return mark(first, () => "the call has no idempotency key");
  const again = later[allowed - 1];
  return again === undefined ? null : mark(again, (stepOf) => `it repeats the call of ${stepOf(first)}`, first);
}

/** For a violation in the database, marks the calls that took effect more often than in a fault-free request. */
export function secondCalls({ own, clean }: Case): readonly Remark[] {
  const effectsIn = (deeds: readonly Deed[]) => grouped(deeds.filter(isCall).filter(isChange), placeOf);
  if (clean === null) return [];
  return [...effectsIn(own)].flatMap(([place, all]) => {
    const extra = all[effectsIn(clean).get(place)?.length ?? Infinity];
    return extra
      ? mark(extra.step, (stepOf) => `it takes effect again: ${stepOf(all[0].step)} did so first`, all[0].step)
      : [];
  });
}

/** Marks a call whose payload changed in a retry. That is wrong regardless of the violation being traced. */
export function changedCalls({ own, victims }: Case): readonly Remark[] {
  if (new Set(victims.map(({ attempt }) => attempt.fingerprint)).size > 1) return [];
  const refused = own.filter(isCall).find(({ step }) => step.result === "mismatch");
  return refused === undefined
    ? []
    : [mark(refused.step, () => "the requests are equal, but their calls have different payloads")];
}

/**
 * Compares each extra call with the most similar earlier call, because even a fault-free request may call one route
 * several times.
 */
export function callDifferences({ own, clean }: Case): readonly Remark[] {
  const callsIn = (deeds: readonly Deed[]) => grouped(deeds.filter(isCall).filter(isWrite), placeOf);
  return [...callsIn(own)].flatMap(([place, all]) => {
    const calls = all.map(({ step }) => step);
    const usual = new Set(
      callsIn(clean ?? [])
        .get(place)
        ?.map(({ step }) => step.digest),
    ).size;
    return calls.flatMap((step, index) => {
      // Skip later calls without an effect, because a client may retry many times.
      if (index >= 2 * Math.max(1, usual) && step.result !== "executed") return [];
      const distanceOf = (one: TracedCall): number =>
        one.digest === step.digest ? 0 : changedFields(one, step).length;
      const [first] = calls.slice(0, index).sort((one, other) => distanceOf(one) - distanceOf(other));
      const isNext = new Set(calls.slice(0, index + 1).map(({ digest }) => digest)).size <= usual;
      return first === undefined || (isNext && distanceOf(first) > 0) ? [] : differenceNotes(first, step);
    });
  });
}

function differenceNotes(first: TracedCall, step: TracedCall): readonly Remark[] {
  const fields = changedFields(first, step);
  const more = fields.length - FIELDS_MAX;
  return [
    note(
      step,
      (stepOf) => `compared with ${stepOf(first)}: ${keyWords(first, step)}${payloadWords(first, step, fields)}`,
    ),
    ...fields.slice(0, FIELDS_MAX).map((field) => note(step, () => field)),
    ...(more > 0 ? [note(step, () => `and ${more} more`)] : []),
  ];
}

function keyWords(first: TracedCall, second: TracedCall): string {
  const [before, key] = [keyOf(first), keyOf(second)];
  if (key === null && second.hasIgnoredKey) return "the provider ignores keys";
  if (before === key) return key === null ? "neither has an idempotency key" : "the same key";
  return "another key";
}

function payloadWords(first: TracedCall, { digest, key }: TracedCall, fields: readonly string[]): string {
  if (digest === undefined) return "";
  if (digest === first.digest) return ", the same payload";
  const ofKey = Number(key !== first.key);
  return fields.length > ofKey ? ", another payload" : ", another account or payload";
}

function changedFields(first: TracedCall, second: TracedCall): readonly string[] {
  const [before = {}, after = {}] = [first.payload, second.payload];
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])];
  const pairs = [
    ["key", first.key ?? undefined, second.key ?? undefined],
    ...names.map((name) => [name, before[name], after[name]]),
  ];
  return pairs.flatMap(([name, from, to]) => (from === to ? [] : `${name}: ${changeWords(from, to)}`));
}

/** Formats `from → to`. Long values start shortly before their first difference. */
function changeWords(from = "(none)", to = "(none)"): string {
  const differs = from.split("").findIndex((unit, index) => unit !== to[index]);
  const start = from.length > VALUE_CHARACTERS ? (differs < 0 ? from.length : differs) - CONTEXT_CHARACTERS : 0;
  return [from, to].map((value) => (start > 0 ? `…${value.slice(start)}` : value)).join(" → ");
}
