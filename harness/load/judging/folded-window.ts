/**
 * Speeds up judging by folding plain operations: they are only counted. A plain operation has one attempt, a success
 * that is no replay, and one matching effect, so it cannot violate an invariant. Most operations of a load are plain.
 * The judge gets the others, and a few plain ones to compare them with. ../README.md lists how each check is covered.
 */
import { grouped } from "../../core/grouped.ts";
import { effectsByReference } from "../../history/ground-truth.ts";
import { HistoryBuilder } from "../../history/history-builder.ts";
import type { Effect, RunFacts } from "../../model/run/event.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { RESULT_SAMPLES_MAX } from "../../model/run/tolerances.ts";
import { readMeaning } from "../../model/target/meaning.ts";
import { type Outcome, type Responded, sameBody } from "../../model/target/operation.ts";
import { agreesWith } from "../../operations/judge/invariants/effect-matches-answer.ts";
import { runPrefix } from "../traffic/markers.ts";
import { type OutlinedOperation, outlineOf, type WindowOutline } from "./window-outline.ts";

/** How many plain samples to keep per operation of the target file. A check that compares keys needs two. */
const SAMPLES = 2;

export interface FoldedWindow {
  /** The history without the folded operations. */
  readonly rest: RunHistory;
  readonly folded: number;
}

/** Returns null if nothing can be folded, or if a verdict may depend on any operation of the window. */
export function foldedWindow(path: string): FoldedWindow | null {
  const outline = outlineOf(path);
  if (outline === null || !isFoldable(outline)) return null;
  const kept = keptOperations(outline);
  const folded = outline.operations.length - kept.size;
  if (folded === 0) return null;
  const builder = new HistoryBuilder();
  for (const { event, owner } of outline.events) if (owner === null || kept.has(owner)) builder.add(event);
  return { rest: builder.build(), folded };
}

/**
 * A window with a failed operation, or with another operation's marker in a response, is not folded. The judge needs
 * the surrounding operations to explain these.
 */
function isFoldable({ run, operations }: WindowOutline): boolean {
  const isWithKeys = Object.values(run.endpoints).every(
    ({ deliveryContract, keylessContract, pending }) => !(deliveryContract ?? keylessContract ?? pending),
  );
  if (!isWithKeys || run.books.totals || run.books.downstream || run.books.records || run.dependencies) return false;
  const prefix = runPrefix(run.runId);
  const showsOnlyOthers = (one: Outcome, reference: string): boolean =>
    one.kind === "responded" && one.body.text.includes(prefix) && !one.body.text.includes(reference);
  return operations.every(
    ({ outcomes, endpoint, reference }) =>
      outcomes.some((one) => isPlainSuccess(run, endpoint, one)) &&
      !outcomes.some((one) => showsOnlyOthers(one, reference)),
  );
}

function isPlainSuccess({ contract, endpoints }: RunFacts, endpoint: string, outcome: Outcome): outcome is Responded {
  const facts = endpoints[endpoint];
  if (facts === undefined || outcome.kind !== "responded" || outcome.status >= 400) return false;
  const { success, conflict, mismatch, refused } = readMeaning(contract, facts, outcome);
  return success && !conflict && !mismatch && !refused;
}

function keptOperations(outline: WindowOutline): ReadonlySet<OutlinedOperation> {
  const { run, reading, operations } = outline;
  const effects = run.books.effects ? effectsByReference(reading.effects ?? []) : null;
  const plain: OutlinedOperation[] = [];
  const others: OutlinedOperation[] = [];
  for (const operation of operations) (isPlain(run, operation, effects) ? plain : others).push(operation);
  // Without effects to count, the judge needs the first keys to learn which response field identifies a result.
  const needsIds = effects === null && others.some(hasSeveralBodies);
  const first = needsIds ? firstKeys(operations) : [];
  return new Set([...others, ...first, ...[...grouped(plain, ({ endpoint }) => endpoint).values()].flatMap(samplesOf)]);
}

function firstKeys(operations: readonly OutlinedOperation[]): readonly OutlinedOperation[] {
  const keyed = operations.filter(({ key }) => key !== null).sort((one, other) => one.from - other.from);
  const until = keyed[RESULT_SAMPLES_MAX - 1]?.from ?? Infinity;
  return keyed.filter(({ from }) => from <= until);
}

/** The operation must have a plain success. `effects` is null if the load reads none. */
function isPlain(
  { contract, endpoints }: RunFacts,
  { outcomes: [outcome, retry], reference, endpoint }: OutlinedOperation,
  effects: ReadonlyMap<string, readonly Effect[]> | null,
): boolean {
  const [facts, { marker }] = [endpoints[endpoint], contract.replay];
  if (retry !== undefined || outcome?.kind !== "responded" || facts === undefined) return false;
  if (isMarkedAsReplay(marker, outcome)) return false;
  if (effects === null) return true;
  const [effect, second] = effects.get(reference) ?? [];
  return effect !== undefined && second === undefined && agreesWith(effect, outcome.body.text, facts);
}

function isMarkedAsReplay(marker: RunFacts["contract"]["replay"]["marker"], { headers }: Responded): boolean {
  return marker !== null && headers[marker.header.toLowerCase()]?.toLowerCase() === marker.value.toLowerCase();
}

function hasSeveralBodies({ outcomes }: OutlinedOperation): boolean {
  const [first, ...later] = outcomes.flatMap((one) => (one.kind === "responded" ? one.body : []));
  return first !== undefined && later.some((body) => !sameBody(body, first));
}

/**
 * The first operations, plus one whose response differs from theirs. That one shows that responses can reveal a second
 * execution.
 */
function samplesOf(plain: readonly [OutlinedOperation, ...OutlinedOperation[]]): readonly OutlinedOperation[] {
  const usual = bodyWithoutNames(plain[0]);
  const other = plain.find((one) => bodyWithoutNames(one) !== usual);
  return [...plain.slice(0, SAMPLES), ...(other ? [other] : [])];
}

function bodyWithoutNames({ outcomes: [outcome], reference, key }: OutlinedOperation): string {
  return outcome?.kind === "responded" ? outcome.body.text.replaceAll(reference, "").replaceAll(key ?? "", "") : "";
}
