/** Compares an operation's writes with those of a fault-free request, and marks the extra or missing write. */
import { grouped } from "../../../core/grouped.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { resourceNameOf } from "../../../report/failures/resource-name.ts";
import type { Case } from "../../../report/trace/case.ts";
import {
  type Deed,
  isAt,
  isChange,
  isFunction,
  isLasting,
  isSameActor,
  isStatement,
  isUnnamed,
  mark,
  placeOf,
  type Remark,
  type Words,
} from "../../../report/trace/timeline.ts";
import { isInTable, wrongTallies } from "./wrong-tallies.ts";

/** The maximum number of marked steps. More would distract from the first. */
const MARKS_MAX = 2;

export function secondWrites(found: Case): readonly Remark[] {
  const clean = grouped(dueIn(found), placeOf);
  const [wrong] = wrongTallies(found);
  // The expected number of writes. Only a table's count applies, because a column's count is an amount instead of a
  // number of rows.
  const dueAt = (deed: Deed): number => (wrong && isAt(deed, [wrong.site]) && Number(wrong.amounts?.expected)) || 1;
  const places = [...grouped(found.own.filter(isStatement).filter(isLasting), placeOf)];
  const repeated = places.flatMap(([place, all]) => {
    const second = all[clean.get(place)?.length ?? Math.max(1, dueAt(all[0]))];
    if (second === undefined) return [];
    // Prefers a statement that ran too often over any extra write to the table, because different statements can write
    // one table.
    const usual = clean.get(place)?.map(textOf);
    const again = [...grouped(all, textOf)].flatMap(([text, same]) => {
      const surplus = same[Math.max(1, usual?.filter((one) => one === text).length ?? all.indexOf(second))];
      return surplus === undefined ? [] : { ...surplus, first: same[0] };
    });
    return again[0] ?? { ...second, first: all[0] };
  });
  // As a fallback, find repeated statements without the baseline, because the fault-free request may have the defect
  // too.
  const always = places.flatMap(([, [first, ...later]]) => {
    const second = later.find(({ step }) => step.text === first.step.text);
    return second !== undefined && isJudged(found, second) ? [{ ...second, first }] : [];
  });
  // Do not mark the consequences of a duplicate effect, such as its job.
  const seconds = likeliest(found, repeated.length > 0 ? repeated : always);
  // Without a baseline, two writes to another table may be correct, as in a ledger.
  const mayBeRight = (deed: Deed): boolean =>
    !found.clean && found.violation.kind === "wrong-total" && !isJudged(found, deed);
  const marked = seconds
    .filter((one) => !mayBeRight(one))
    .filter((one, _, [earliest = one]) => isSameActor(one, earliest));
  // A job that was enqueued twice is expected to run twice, so mark the second enqueue first.
  const enqueued = marked[0]?.makers.length === 0 ? repeated.filter((one) => isForJob(found, one)).slice(0, 1) : [];
  return [...enqueued, ...marked].map(({ step, first }) =>
    mark(
      step,
      (stepOf) => `written a second time: ${stepOf(first.step)} did the same, and both were committed`,
      first.step,
    ),
  );
}

function textOf({ step }: Deed): string {
  return step.type === "statement" ? step.text : "";
}

/** Whether the write enqueues a job: a request inserts into a table that a worker reads and changes. */
function isForJob({ deeds, clean, isOfKey }: Case, write: Deed): boolean {
  if (!isStatement(write)) return false;
  const all = [...deeds, ...(clean ?? [])].filter(isStatement);
  const ofWorkers = all.flatMap(({ step, makers }) => (makers.length === 0 ? step : []));
  const isQueue = (table: string): boolean =>
    ofWorkers.some(({ reads }) => reads.includes(table)) && ofWorkers.some(({ writes }) => writes.includes(table));
  return (
    write.makers.length > 0 && !isOfKey(write) && placeOf(write).startsWith("insert") && write.step.writes.some(isQueue)
  );
}

/**
 * Marks a database function or procedure that ran twice. It may have caused the effect if no ordinary write was
 * repeated.
 */
export function secondFunction({ own }: Case): readonly Remark[] {
  const runs = own
    .filter(isStatement)
    .filter(
      (one) => isFunction(one.step) && one.step.names.length > 0 && !/(?<![a-z])(un)?lock\w*\(/.test(one.step.text),
    )
    .filter(({ step, fate }) => fate === "committed" && !step.hasFailed);
  for (const [first, ...later] of grouped(runs, ({ step }) => step.text).values()) {
    const second = later.find((one) => !isSameActor(one, first));
    if (second === undefined) continue;
    const words: Words = (stepOf) =>
      `it runs a second time: ${stepOf(first.step)} did the same, and both were committed`;
    return [mark(second.step, words, first.step)];
  }
  return [];
}

/** Marks the last write to the table that related messages left in a wrong state. */
export function lastWrite(found: Case): readonly Remark[] {
  const [wrong] = wrongTallies(found);
  const isNamed = (table: string): boolean => wrong !== undefined && isInTable(wrong, table);
  const writes = found.own.filter(isStatement).filter((deed) => isLasting(deed) && deed.step.writes.some(isNamed));
  const last = writes.toSorted((one, other) => (one.end ?? one.step).at - (other.end ?? other.step).at).at(-1);
  if (last === undefined) return [];
  const table = last.step.writes.find(isNamed);
  return [mark(last.step, () => `the last write to ${table}, which is wrong at the end`)];
}

interface Losses {
  readonly remarks: readonly Remark[];
  /** The steps of the fault-free request that the failing operation never attempted. */
  readonly missing: readonly Deed[];
}

export function lostWrites(found: Case): Losses {
  const { own, history, victims, labelOf } = found;
  // Only a complete trace proves that a step did not happen. An unattributed step may also be the one that seems
  // missing.
  const isWhole = history.trace?.isCut === false;
  const isAbsent = found.violation.count === undefined && wrongTallies(found)[0]?.amounts?.found === "0";
  const isRuledOut = (deed: Deed): boolean => isAbsent && isJudged(found, deed);
  const mayBeDone = (place: string): boolean =>
    found.deeds.some(
      (deed) =>
        placeOf(deed) === place &&
        (isChange(deed) || deed.step.endedAt === null) &&
        deed.fate !== "undone" &&
        (own.includes(deed) || (deed.names.length === 0 && deed.makers.length !== 1 && !isRuledOut(deed))),
    );
  const due = [...dueIn(found), ...own.filter((deed) => isChange(deed) && deed.fate === "undone")];
  const lacking = [...grouped(due, placeOf)].flatMap(([place, [first]]) => (isWhole && !mayBeDone(place) ? first : []));
  const success = victims.find((one) => isSuccess(history, one));
  const although = success === undefined ? "" : `, although ${labelOf(success)} succeeds`;
  const remarks = new Map<Remark["about"], Remark>();
  const missing: Deed[] = [];
  // Do not mark a job's missing update or delete if the request never wrote the row.
  const follows = (one: Deed, earlier: Deed): boolean =>
    one.makers.length === 0 &&
    earlier.makers.length > 0 &&
    tablesOf(one).some((name) => tablesOf(earlier).includes(name));
  const likely = likeliest(found, lacking).filter((one, _, all) => !all.some((other) => follows(one, other)));
  // A job that was never enqueued cannot run, so mark the lost enqueue first.
  const enqueued = likely[0]?.makers.length === 0 ? lacking.filter((one) => isForJob(found, one)).slice(0, 1) : [];
  for (const deed of new Set([...enqueued, ...likely])) {
    const tried = own.findLast((one) => placeOf(one) === placeOf(deed));
    const remark =
      tried === undefined
        ? mark(
            deed.step,
            () =>
              `${deed.makers.length > 0 ? "a clean request has this step" : "the job of a clean request has this step"}. Here it never happens${although}`,
          )
        : isChange(tried) && tried.end !== undefined
          ? mark(tried.end, (stepOf) => `this undoes ${stepOf(tried.step)}, and nothing writes it again${although}`)
          : mark(tried.step, () => `this takes effect in a clean request. Here it does not${although}`);
    if (tried === undefined) missing.push(deed);
    if (!remarks.has(remark.about)) remarks.set(remark.about, remark);
  }
  return { remarks: [...remarks.values()], missing };
}

function tablesOf(deed: Deed): readonly string[] {
  return isStatement(deed) ? deed.step.writes : [];
}

/**
 * The committed writes of a fault-free request. Unattributed writes count only if they are effects, because they may be
 * a worker's housekeeping.
 */
function dueIn(found: Case): readonly Deed[] {
  return (found.clean ?? []).filter((deed) => isLasting(deed) && (!isUnnamed(deed) || isEffect(found, deed)));
}

/** Whether the judge counted this step's write as an effect. */
export function isEffect(found: Case, deed: Deed): boolean {
  return isJudged(found, deed) || isCounted(found, deed);
}

/**
 * Selects the writes that the violation is most likely about. Other writes, such as key records, may be duplicated too.
 */
function likeliest<One extends Deed>(found: Case, all: readonly One[]): readonly One[] {
  const logs = found.history.footprints?.logs;
  const deeds = all.filter((deed) => isEffect(found, deed) || !tablesOf(deed).some((table) => logs?.has(table)));
  const thing = resourceNameOf(found.victims[0]?.attempt.request.path ?? "");
  const tests = [
    (deed: Deed) => isJudged(found, deed),
    (deed: Deed) => isCounted(found, deed),
    (deed: Deed) =>
      isStatement(deed) && !found.isOfKey(deed) && deed.step.writes.some((table) => table.includes(thing)),
    (deed: Deed) => isStatement(deed) && deed.step.names.length > 0 && !deed.step.hasKey,
    (deed: Deed) => isStatement(deed) && !deed.step.hasKey && !found.isOfKey(deed),
    (deed: Deed) => isStatement(deed) && !deed.step.hasKey,
    (deed: Deed) => !found.isOfKey(deed),
  ];
  const chosen = tests.map((test) => deeds.filter(test)).find((some) => some.length > 0) ?? deeds;
  return chosen.toSorted((one, other) => one.step.at - other.step.at).slice(0, MARKS_MAX);
}

/**
 * Whether the step writes a table that the `effects` query reads, or that the change stream identified as the
 * operation's effect.
 */
function isCounted({ history, victims: [first] }: Case, { step }: Deed): boolean {
  if (step.type !== "statement" || first === undefined) return false;
  const { endpoint, reference } = first.attempt;
  const isQueried = history.run.endpoints[endpoint]?.writes?.some(
    ({ text, isEffect }) =>
      isEffect &&
      text.split(/[ (]+/, 3).join() === step.text.replace("insert ignore", "insert").split(/[ (]+/, 3).join(),
  );
  const sites = history.footprints?.tallies
    .get(reference)
    ?.flatMap(({ site, isMain }) => (isMain ? site.split(".") : []));
  return isQueried || step.writes.some((table) => sites?.includes(table));
}

/** Whether the violation is about the step's table or route. */
function isJudged(found: Case, { step }: Deed): boolean {
  const { call, kind } = found.violation;
  if (step.type === "call") return call === undefined ? /charge|call/.test(kind ?? "") : call.route === step.route;
  if (call !== undefined || step.type !== "statement") return false;
  return step.writes.some((table) => wrongSites(found).some((site) => isInTable({ site }, table)));
}

function wrongSites(found: Case): readonly string[] {
  const { violation, history } = found;
  const site = violation.measure?.site ?? violation.measure?.what;
  // A group's violation covers every table that its trial left wrong.
  const counted = wrongTallies(found).filter(
    ({ source, isMain }) => source === "table" && (history.related || (isMain && !site)),
  );
  return [site ?? [], counted.map((one) => one.site)].flat();
}
