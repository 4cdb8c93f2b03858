/** The repair for a failed trial of a journey. Each rule needs its precondition in the recorded statements. */
import { shortStatement } from "../../core/short-statement.ts";
import { cleanOf } from "../../judge/trials/restored/right-ends.ts";
import type { Recorded } from "../../model/run/history.ts";
import type { TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { isPattern } from "../../model/run/writes.ts";
import type { ReportedViolation } from "../report.ts";
import { deedsOf } from "../trace/deeds.ts";
import { hasSameValues } from "../trace/keyless-remarks.ts";
import { redoneAfterError } from "../trace/route-remarks.ts";
import { isIncrement, staleReads } from "../trace/stale-reads.ts";
import { type Deed, isAt, isCall, isChange, isLasting, isSameActor, isStatement, rowsOf } from "../trace/timeline.ts";
import type { FailedTrial } from "./failed-trial.ts";

type Advice = NonNullable<ReportedViolation["advice"]>;
type Statement = Deed<TracedStatement>;

interface Seen extends FailedTrial {
  readonly deeds: readonly Deed[];
  /** The statements of the first request, and of the last one. */
  readonly first: readonly Statement[];
  readonly last: readonly Statement[];
  /** The request makes no call, and writes to one database. */
  readonly fitsTransaction: boolean;
}

/** `about`: the step whose code must change. */
type Rule = (seen: Seen) => (Omit<Advice, "code"> & { readonly about: TracedStep | undefined }) | undefined;

const RULES: Readonly<Record<FailedTrial["route"]["disturbance"], readonly Rule[]>> = {
  repeat: [unrecordedRequest],
  race: [racingProviderKeys, unlockedRead],
  order: [earlyEvent, lateEvent],
  fault: [unstableProviderKey, repeatedByErrorPath, keyBeforeWork, severalTransactions],
  "other-request": [partialFingerprint],
};

const QUOTED_CHARACTERS = { wanted: 100, most: 200 };

export function routeAdvice(failed: FailedTrial): Advice | undefined {
  const { history, group, trial, route } = failed;
  const { trace, attempts } = history;
  // The trial has damaged the record of the key, and no rule here looks for that cause.
  if (trace === undefined || trace.isCut || trial.end.beforeRepeat !== undefined) return undefined;
  const deeds = deedsOf(history, trace.steps, attempts);
  const madeBy = (request: Recorded | undefined) =>
    deeds.filter(isStatement).filter(({ makers }) => makers.length === 1 && makers[0] === request);
  const { changes = [] } = cleanOf(group, [group.name])?.end ?? {};
  const fitsTransaction =
    trial.hasOneDatabase === true &&
    changes.every(({ kind, place }) => kind !== "call" && !isPattern(place) && !place.includes(":"));
  const seen = { ...failed, deeds, first: madeBy(attempts[0]), last: madeBy(attempts.at(-1)), fitsTransaction };
  const [advice] = RULES[route.disturbance].flatMap((rule) => rule(seen) ?? []);
  if (advice === undefined) return undefined;
  const { about, ...words } = advice;
  return { ...words, code: "", ...(about?.source && { source: [...about.source] }) };
}

function unrecordedRequest({ group, trial, violation, first, last }: Seen): ReturnType<Rule> {
  const again = last.find((one) => isLasting(one) && first.some(({ step }) => step.text === one.step.text));
  const isLookup = (one: Statement): boolean =>
    one.step.kind === "read"
      ? one.step.hasKey === true
      : one.step.kind === "write" && (!isChange(one) || /\b(do update|on duplicate)\b/.test(one.step.text));
  const isAccepted = trial.end.responses.every(({ reading }) => reading === "success");
  if (!again || violation.harm !== "twice" || trial.sent.length < 2 || !isAccepted || last.some(isLookup))
    return undefined;
  const onceBy = group.restored.onceBy[group.name];
  const id =
    onceBy === "event" ? "the id of the event" : onceBy === "header" || onceBy === "field" ? "the key" : undefined;
  return (
    id && {
      id: "recognise-retries",
      about: again.step,
      title: `record ${id}, and skip the work if it is there`,
      text: `Insert ${id} under a unique index, in the transaction of the first write. Go on only if that added a row. A null conflicts with nothing.`,
      facts: [`No statement of the repeat finds ${id}, and it commits ${quoted(again)} again.`],
    }
  );
}

function unlockedRead({ deeds, group, trial }: Seen): ReturnType<Rule> {
  const all = staleReads(deeds);
  // Among several reads, the check is the one whose table its request then writes.
  const checks = all.filter(({ read }) =>
    deeds.some(
      (one) =>
        isLasting(one) && one.makers[0] === read.makers[0] && one.step.at > read.step.at && isAt(one, read.step.reads),
    ),
  );
  // A read of the user before the transaction cannot spoil an increment. A read inside it that leads to a new state can.
  const guards = checks.filter(({ read, missed }) => read.step.staysOpen || !isIncrement(missed));
  const hasGuard = guards.some(({ read, missed }) => read.step.staysOpen && !isIncrement(missed));
  const [stale, ...others] = hasGuard ? guards : checks.length > 0 ? checks : all;
  if (stale === undefined || others.some(({ read }) => read.step.text !== stale.read.step.text)) return undefined;
  const { read, missed } = stale;
  if (!/^(select|with)\b/.test(read.step.text)) return undefined;
  const facts = [`${quoted(read)} takes no lock, and runs before ${quoted(missed)} is committed.`];
  const hasItem = deeds.some(
    (one) =>
      isStatement(one) &&
      isSameActor(one, read) &&
      one.step.at < read.step.at &&
      (one.step.text.includes("skip locked") || (one.step.isBackground && isChange(one))),
  );
  if (rowsOf(read.step) && !hasItem && (group.restored.isScheduled || (read.step.isBackground && trial.end.isInJob)))
    return {
      id: "claim-each-item",
      about: read.step,
      title: "let only one run take an item",
      text: "Claim each item before its work: with `for update skip locked` in the transaction that marks it, or with a conditional update.",
      facts,
    };
  return {
    id: "guard-the-write",
    about: read.step,
    title: "check and write in one step",
    text: missed.step.text.startsWith("insert")
      ? "A row that does not exist yet cannot be locked. Let a unique constraint refuse the second row, or lock a row that both requests need before this read."
      : "Read the row with `for update`, in the transaction that writes. Or put the check into the update, run that before any other write or call, and go on only if it changed a row.",
    facts,
  };
}

function earlyEvent({ trial, deeds, first }: Seen): ReturnType<Rule> {
  const misses = deeds
    .filter(isStatement)
    .filter((one) => one.makers.length > 0 && !first.includes(one) && rowsOf(one.step) === 0);
  for (const miss of trial.kind === "early" ? misses : []) {
    const { at, reads, writes } = miss.step;
    const write = first.find(
      (one) => isLasting(one) && (one.end?.endedAt ?? 0) > at && isAt(one, [...reads, ...writes]),
    );
    if (write === undefined) continue;
    return {
      id: "expect-early-events",
      about: miss.step,
      title: "let the webhook find its object before the reply of the call is saved",
      text: "Commit a reference of your own before the call, send it as metadata, and match the event by it.",
      facts: [`The event finds no row with ${quoted(miss)}. ${quoted(write)} is committed later.`],
    };
  }
  return undefined;
}

function lateEvent({ trial, wrong: [worst], first, last }: Seen): ReturnType<Rule> {
  if (trial.kind !== "order" || worst?.side !== "other") return undefined;
  const setsIt = (one: Statement): boolean =>
    isLasting(one) &&
    isAt(one, [worst.change.place]) &&
    (/\bset (.*?)( where |$)/.exec(one.step.text)?.[1] ?? "").split(/\W+/).includes(worst.column);
  const write = last.find(setsIt);
  if (write === undefined || !first.some(setsIt)) return undefined;
  return {
    id: "apply-only-newer-events",
    about: write.step,
    title: "do not let a late event overwrite a newer state",
    text: "Name the states that the event may change in the condition of its update, or compare its time with that of the stored state.",
    facts: [`The late event overwrites ${worst.column} with ${quoted(write)}.`],
  };
}

function unstableProviderKey({ deeds, wrong, group }: Seen): ReturnType<Rule> {
  const place = wrong.find(({ change, side }) => change.kind === "call" && side === "extra")?.change.place ?? "";
  const due = cleanOf(group, [group.name])?.end.changes.filter((change) => change.place === place).length;
  const calls = deeds.filter(isCall).filter((one) => isLasting(one) && isAt(one, [place]));
  const [pair] = calls.flatMap((one, at) =>
    calls
      .slice(at + 1)
      .flatMap((other) => (due === 1 || hasSameValues(one, other) ? { one: one.step, other: other.step } : [])),
  );
  if (pair === undefined || pair.one.hasIgnoredKey || place in group.restored.faultMay) return undefined;
  const [key, otherKey] = [pair.one, pair.other].map((one) => one.key ?? one.undeclaredKey);
  if (key !== undefined && key === otherKey) return undefined;
  return {
    id: "stable-provider-key",
    about: pair.one,
    title: "send the call with a provider key that is the same in every try",
    text: `Make it from the key of the request, or from an id that is committed before the call.${key ? "" : " If the provider takes no key, ask it about the first call before you call again."}`,
    facts: [`${place} took effect twice, ${key ? "under two provider keys" : "without a provider key"}.`],
  };
}

/** The service leaves a duplicate to its provider, and all of its own rows are right. */
function racingProviderKeys(seen: Seen): ReturnType<Rule> {
  const { group, wrong } = seen;
  const isOwn = group.name in group.restored.onceBy && new Set(seen.trial.sent).size === 1 && !seen.trial.end.isInJob;
  const advice = isOwn && wrong.every(({ change }) => change.kind === "call") ? unstableProviderKey(seen) : undefined;
  return advice?.about?.type === "call" && advice.about.key ? advice : undefined;
}

function repeatedByErrorPath({ first, route, violation }: Seen): ReturnType<Rule> {
  const again = violation.harm === "twice" ? redoneAfterError(first, route.places) : undefined;
  return (
    again && {
      id: "skip-what-is-done",
      about: again.step,
      title: "let the error path skip what is already committed",
      text: "Change a state with a conditional update in the transaction of this write, and write only if that changed a row.",
      facts: [`One request commits ${quoted(again)} before the error, and again after it.`],
    }
  );
}

function keyBeforeWork({ first, last, violation, trial, fitsTransaction }: Seen): ReturnType<Rule> {
  const [claim, ...others] = first.filter(isLasting);
  const isUndone = ["valid-request-refused", "missing-effect", "wrong-final-state"].includes(violation.kind);
  if (!claim?.step.hasKey || others.length > 0 || !isUndone || trial.end.isInJob || last.includes(claim))
    return undefined;
  const findsIt = last.some(
    ({ step }) => step.hasKey && [...step.reads, ...step.writes].some((table) => claim.step.writes.includes(table)),
  );
  if (!findsIt || last.some(isLasting)) return undefined;
  const facts = [
    `${quoted(claim)} is committed before the work, and stays after the fault. The next request finds it, and writes nothing.`,
  ];
  return fitsTransaction
    ? {
        id: "commit-key-with-effect",
        about: claim.step,
        title: "commit the key and the effect in one transaction",
        text: "Move this statement into the transaction of the work. A failure then takes the key back too.",
        facts,
      }
    : {
        id: "leave-failed-work-open",
        about: claim.step,
        title: "leave the work to the next try when a step fails",
        text: "Mark the key as done only after the last step. Until then tell a duplicate to wait, give the key back on an error, and let it expire after a crash.",
        facts,
      };
}

function severalTransactions({ first, fitsTransaction, trial: { plan, end } }: Seen): ReturnType<Rule> {
  const [step] = plan?.steps ?? [];
  if (!fitsTransaction || end.isInJob || step?.do !== "fail") return undefined;
  const { id, at, isAfter } = step.fault;
  const stopsWrite =
    (at.kind === "write" || at.kind === "commit") && (id === "write-refused" || (id === "kill" && !isAfter));
  const errorAt = first.find((one) => one.step.hasFailed)?.step.at ?? Infinity;
  const kept = first.findLast((one) => isLasting(one) && (one.end?.at ?? Infinity) < errorAt);
  // After a success, the error was swallowed, and a transaction alone would lose all of the work.
  if (!stopsWrite || kept === undefined || end.responses[0]?.reading === "success") return undefined;
  return {
    id: "commit-writes-together",
    about: kept.step,
    title: "commit all writes of the request in one transaction",
    text: "A fault between two transactions leaves one without the other.",
    facts: [`${quoted(kept)} is committed, and the later write to ${at.place} is not.`],
  };
}

function partialFingerprint({ otherField: field, violation, last }: Seen): ReturnType<Rule> {
  if (field === undefined || violation.kind !== "not-refused") return undefined;
  return {
    id: "compare-payloads",
    about: last.findLast(({ step }) => step.hasKey)?.step,
    title: "refuse a used key when the payload differs",
    text: `Store a hash of the whole payload with the key, ${field} included. Respond with 422 if it differs.`,
    facts: [`Alone, another ${field} has another effect. With a used key, it gets a success and has none.`],
  };
}

function quoted({ step }: Statement): string {
  return `\`${shortStatement(step.text, QUOTED_CHARACTERS.wanted, QUOTED_CHARACTERS.most)}\``;
}
