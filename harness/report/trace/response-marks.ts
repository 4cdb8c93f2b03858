/** Remarks about responses, and about the statements that decide what a retry gets. */
import { isSuccess } from "../../judge/evidence/responses.ts";
import type { Recorded } from "../../model/run/history.ts";
import { resourceNameOf } from "../resource-name.ts";
import { shownEffects } from "../shown-effects.ts";
import { effectsOf } from "../story-effects.ts";
import type { Case } from "./case.ts";
import { type Deed, isChange, isLasting, isStatement, mark, note, type Remark, rowsOf } from "./timeline.ts";

/** A success whose transaction was still open when the client had it. */
export function earlyResponses({ requests, deeds, history, violation }: Case): readonly Remark[] {
  const isMark = violation.harm === "lost" || violation.kind === "response-without-its-effect";
  return requests.flatMap((request) => {
    if (!isSuccess(history, request)) return [];
    const open = deeds.find(
      (deed) =>
        isChange(deed) &&
        isOnlyBy(deed, request) &&
        deed.step.at < request.completedAt &&
        (deed.end?.at ?? 0) > request.completedAt,
    );
    const end = open?.end;
    if (end === undefined) return [];
    return (isMark ? mark : note)(
      request,
      (stepOf) => `the response leaves while its transaction is open. That ends only in ${stepOf(end)}`,
    );
  });
}

/** A request looks for a row and finds none, although another request with its key writes one. */
export function fruitlessReads({ own, labelOf }: Case): readonly Remark[] {
  const statements = own.filter(isStatement);
  const remarks = statements.flatMap((read): Remark[] => {
    const { step, makers } = read;
    const goesOn = statements.some((one) => one.step.at > step.at && isChange(one) && one.makers[0] === makers[0]);
    if (step.writes.length > 0 || rowsOf(step) !== 0 || makers.length === 0 || !goesOn) return [];
    const write = statements.find(
      (one) =>
        isChange(one) &&
        !one.step.text.startsWith("del") &&
        one.makers.length > 0 &&
        (one.makers[0] !== makers[0] || (makers.length > 1 && one.step.connection !== step.connection)) &&
        one.step.writes.some((table) => step.reads.includes(table)),
    );
    const [writer] = write?.makers ?? [];
    // The first request rightly finds nothing.
    if (write === undefined || writer === undefined || writer.invokedAt > step.at) return [];
    const who = write.makers.length === 1 ? `${labelOf(writer)} ` : "";
    const { step: written, end, fate } = write;
    if (written.at > step.at)
      return [
        note(
          step,
          (stepOf) => `finds nothing: ${who ? `${who}writes there` : "the write comes"} only in ${stepOf(written)}`,
        ),
      ];
    if (end === undefined) return [];
    if (end.at > step.at) return [note(step, (stepOf) => `finds nothing: ${stepOf(written)} is not committed yet`)];
    if (fate === "undone") return [note(step, (stepOf) => `finds nothing: ${stepOf(written)} was rolled back`)];
    const isCertain = fate === "committed" && (end.endedAt ?? Infinity) < step.at;
    return isCertain ? [note(step, (stepOf) => `finds nothing, although ${stepOf(written)} was committed`)] : [];
  });
  return remarks.slice(-1);
}

/** The first statement at which the last witness finds something else than a clean request. */
export function turningPoint({ deeds, witnesses, clean }: Case): readonly Remark[] {
  const last = witnesses.at(-1);
  const due = (clean ?? []).filter(isStatement).map(({ step }) => step);
  for (const { step } of deeds.filter(isStatement).filter((deed) => last !== undefined && isOnlyBy(deed, last))) {
    const index = due.findIndex(({ text }) => text === step.text);
    const [usual] = index < 0 ? [] : due.splice(index, 1);
    if (usual === undefined || step.hasFailed || step.endedAt === null) continue;
    const [isEmpty, isUsuallyEmpty] = [rowsOf(step) === 0, rowsOf(usual) === 0];
    if (isEmpty !== isUsuallyEmpty)
      return [note(step, () => `a clean request with a new key ${isEmpty ? "gets a result" : "gets nothing"} here`)];
  }
  return [];
}

/** What a request that failed leaves under its key. */
export function leftovers({ own, victims: [first], history, labelOf }: Case): readonly Remark[] {
  if (first === undefined || isSuccess(history, first)) return [];
  const keyed = own.filter(isStatement).filter((deed) => deed.step.hasKey && isLasting(deed));
  const last = keyed.at(-1);
  if (last === undefined || !isOnlyBy(last, first) || last.step.text.startsWith("del")) return [];
  return [
    note(
      last.step,
      () => `the last committed write with the key. It stays, although ${labelOf(first)} does not succeed`,
    ),
  ];
}

/** Without statements, only a response that has the id of an effect ties that effect to a request. */
export function namedEffects({ victims, history }: Case): readonly Remark[] {
  const [first] = victims;
  if (first === undefined) return [];
  const stored = shownEffects(
    history,
    victims.map(({ attempt }) => attempt.reference),
  );
  const responses = victims.toSorted((one, other) => one.completedAt - other.completedAt);
  const effects = effectsOf(stored, resourceNameOf(first.attempt.request.path), responses) ?? [];
  const [one, other] = responses.flatMap((request) => {
    const effect = effects.find((each) => each.request === request.attempt.id);
    return effect === undefined ? [] : { request, name: effect.name };
  });
  if (one === undefined || other === undefined) return [];
  return [
    mark(
      other.request,
      (stepOf) => `it names ${other.name}, and ${stepOf(one.request)} names ${one.name}. Both are stored`,
    ),
  ];
}

/** For a violation that lies in a response. */
export function wrongResponse({ witnesses, violation, history }: Case): readonly Remark[] {
  const named = witnesses.filter(({ attempt }) => violation.attempts.includes(attempt.id));
  if (violation.harm === "lost") {
    const success = named.find((one) => isSuccess(history, one));
    return success === undefined ? [] : [mark(success, () => "a success, but its effect is missing at the end")];
  }
  const isError = ({ outcome }: Recorded): boolean => outcome.kind !== "responded" || outcome.status >= 500;
  const wrong =
    violation.kind === "server-error" || violation.kind === "timeout" ? named.findLast(isError) : named.at(-1);
  return wrong === undefined || !IN_RESPONSE.test(violation.kind ?? "")
    ? []
    : [mark(wrong, () => `expected ${violation.expected}`)];
}

/** The kinds of violations that one response shows. The others lie in the stores, or in calls. */
const IN_RESPONSE =
  /^(refused-|other-|unpromised-|conflict-|missing-header)|-refused$|replay|response$|retry-after|forgotten|server-error|timeout|throttling/;

function isOnlyBy({ makers }: Deed, request: Recorded): boolean {
  return makers.length === 1 && makers[0] === request;
}
