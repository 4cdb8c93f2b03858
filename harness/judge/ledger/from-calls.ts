/** What the processor and the dependencies count of an operation. */
import type { History } from "../../model/run/history.ts";
import { siteOf } from "../../model/run/outbound.ts";
import type { Tally } from "../../model/run/tally.ts";
import { acknowledgementsByReference } from "../evidence/acknowledgement.ts";
import { callFindings } from "../evidence/call-findings.ts";
import { oncePerHistory } from "../evidence/once.ts";
import type { ReferenceUse } from "../evidence/reference-use.ts";
import { endpointOf } from "../evidence/responses.ts";
import { areChargesCertain, chargesOf } from "../evidence/took-effect.ts";

export function fromCalls(history: History, use: ReferenceUse): readonly Tally[] {
  const { downstream } = history;
  if (!downstream.known) return [];
  const { reference, attempts, requests } = use;
  const repeated = repeatedCalls(history).get(reference) ?? [];
  const count = chargesOf(downstream.value.get(reference));
  const askers = acknowledgementsByReference(history).get(reference)?.witnesses ?? attempts;
  const isRequired = askers.every((one) => endpointOf(history, one).isDownstream);
  if (!areChargesCertain(history, attempts, reference) || (!isRequired && count === 0)) return repeated;
  // A fault-free operation may make its main call several times. `repeatedCalls` knows how often.
  const hasMainCall = attempts.some((one) => endpointOf(history, one).mainCall !== undefined);
  const range = { least: hasMainCall ? Math.min(count, requests) : count, most: isRequired ? count : Infinity };
  return [{ source: "call", site: "charges", ...range, isProof: true, isMain: true }, ...repeated];
}

const repeatedCalls = oncePerHistory((history): ReadonlyMap<string, readonly Tally[]> => {
  const tallies = new Map<string, readonly Tally[]>();
  for (const { kind, use, calls, effects, allowed } of callFindings(history).findings) {
    if (kind !== "twice") continue;
    const count = Math.ceil((effects.length * use.requests) / allowed);
    const tally = {
      source: "call",
      site: siteOf(calls[0]),
      least: count,
      most: count,
      isProof: true,
      isMain: false,
    } as const;
    tallies.set(use.reference, [...(tallies.get(use.reference) ?? []), tally]);
  }
  return tallies;
});
