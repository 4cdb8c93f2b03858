/** Turns findings about outbound calls into violations. */
import { counted } from "../../../core/counted.ts";
import { harmsOf, weighed } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Proof, type Violation, violation } from "../../../model/run/invariant.ts";
import { mayBeSafe, safeLine, siteOf } from "../../../model/run/outbound.ts";
import { names } from "../../../model/run/responses.ts";
import { excerpt } from "../../../model/target/operation.ts";
import { sharedCallOf } from "../evidence/calls/route-calls.ts";
import { type CallFinding, callFindings, isLockedOut } from "./call-findings.ts";
import { type Entry, entryOf, ledgerOf } from "./ledger.ts";

const VERBS: Readonly<Record<string, string>> = {
  charge: "charged",
  refund: "refunded",
  capture: "captured",
  transfer: "transferred",
};

export function callViolations(history: History): readonly Violation[] {
  const found = callFindings(history).findings.flatMap((finding) => {
    const proof = proofOf(history, finding);
    const { dependency, route } = finding.calls[0];
    if (proof === null) return [];
    return { ...violation(witnessesOf(finding), proof), call: { dependency, route } };
  });
  return [...found, ...(history.outbound === null ? [] : ledgerOf(history).flatMap(wrongAmounts))];
}

function wrongAmounts(entry: Entry): readonly Violation[] {
  return entry.tallies.flatMap((tally) => {
    const { source, site, amounts, permit } = tally;
    if (source !== "call" || amounts === undefined) return [];
    const [harm] = harmsOf({ ...entry, tallies: [tally] });
    if (harm !== "twice" && harm !== "lost") return [];
    return violation(entry.witnesses, {
      harm,
      kind: "wrong-amount",
      message: `${entry.use.reference} moved ${amounts.found} with ${site}, and equal requests without a fault moved ${amounts.expected}: ${names(entry.witnesses)}`,
      expected: amounts.expected,
      actual: amounts.found,
      ...(permit && { permit }),
    });
  });
}

/** If two operations share a marker, lists the later one first, because it suffers the harm. */
function witnessesOf({ kind, use }: CallFinding): readonly Recorded[] {
  return kind === "shared-key" ? use.operations.toReversed().flatMap(({ attempts }) => attempts) : use.attempts;
}

function proofOf(history: History, finding: CallFinding): Proof | null {
  const { kind, use, calls, effects, allowed } = finding;
  const { reference, attempts } = use;
  const [first] = calls;
  const { dependency, noun } = first;
  const site = siteOf(first);
  const sent = `${counted(attempts.length, "attempt")}: ${names(attempts)}`;
  switch (kind) {
    case "after-fault":
      return null;
    case "twice": {
      const times = effects.length === 2 ? "twice" : `${effects.length} times`;
      const deed = noun in VERBS ? `was ${VERBS[noun]} ${times} by ${site}` : `called ${site} ${times}`;
      const clean = finding.isAlwaysRepeated ? `; even one request without a fault repeats an identical ${noun}` : "";
      const { cut, honoursKeys, followsFault } = finding;
      const failed =
        cut && !honoursKeys && !followsFault
          ? `; when a call to ${siteOf(cut)} failed, it repeated calls that had succeeded`
          : "";
      return {
        ...weighed("extra-call"),
        message: `${reference} ${deed} after ${sent}${clean}${failed}`,
        expected: `at most ${counted(allowed, noun)}`,
        actual: `${counted(effects.length, noun)} at ${dependency}`,
        ...(mayBeSafe(first) && { permit: safeLine(first) }),
      };
    }
    case "changed-key": {
      if (first.route.startsWith("DELETE") && first.key === null && isLockedOut(history, finding))
        return {
          ...weighed("refused-despite-effect", { retriesFail: true }),
          message: `${site} took effect for ${reference}, and was refused when the service repeated it, after ${sent}. A provider key has no effect on this call`,
          expected: "a retry that takes this refusal for a success",
          actual: "no attempt succeeded",
        };
      const keys = [...new Set(calls.map(({ key }) => key))];
      const list = excerpt(keys.map((key) => (key === null ? "none" : JSON.stringify(key))).join(", "));
      return {
        ...weighed("changed-provider-key", { retriesFail: isLockedOut(history, finding) }),
        message: `${site} was called ${counted(calls.length, "time")} for ${reference}, with these provider keys: ${list}`,
        expected: "the same provider key in every retry",
        actual: keys.includes(null) ? "a retry without a key" : `${keys.length} keys`,
      };
    }
    case "changed-payload":
      return {
        ...weighed("changed-provider-payload"),
        message: `${site} took effect for ${reference}, and then refused its provider key with another payload, after ${sent}`,
        expected: "the same payload in every retry",
        actual: "the provider refused the retry",
      };
    case "shared-key": {
      const shared = sharedCallOf(history, finding) ?? first;
      const isReplay = shared.result === "replayed";
      const other = shared.sharedWith === reference ? "another operation with this marker" : shared.sharedWith;
      const lacksEffect = entryOf(history, reference)?.harms.includes("lost");
      return {
        ...weighed("shared-provider-key", { retriesFail: !isReplay, lacksEffect }),
        message: `${reference} called ${site} with the provider key ${JSON.stringify(excerpt(shared.key ?? ""))}, which ${other} had used, after ${sent}`,
        expected: "a different provider key for each operation",
        actual: `the provider ${isReplay ? `replayed the ${noun} of the other operation` : "refused the key"}`,
      };
    }
  }
}
