/** Changes a request that the service accepts only once, so that a run can send it many times. */

import type { Failure } from "../../core/fail.ts";
import { stepsOf } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { type Candidate, type Leaf, leavesIn, nameAt, operationName, type Sample } from "../../http/samples/sample.ts";
import type { Draft } from "./draft.ts";

/** Several tries are needed: a refusal may name only one taken value, and each try moves only one setup step. */
export const USED_UP_TRIES_MAX = 4;
const NUMBER_TRIES_MAX = 4;

/** Returns null if the failure suggests no change. */
export function withoutUsedUp(candidate: Candidate, { refusal }: Failure): Candidate | null {
  const changed = (change: (sample: Sample) => Sample): Candidate | null => {
    const [first, ...others] = candidate.samples;
    return change(first) === first ? null : { ...candidate, samples: [change(first), ...others.map(change)] };
  };
  if (refusal === undefined || refusal.of === "setup") return null;
  const conflict = refusal.status === 409 ? refusal.shown : "";
  const mayMove =
    candidate.isReplayed && candidate.own === undefined && refusal.of === "repeat" && refusal.status >= 400;
  return changed((sample) => withNewValues(sample, conflict)) ?? (mayMove ? changed(withLastStepAsOwn) : null);
}

/**
 * Tries fresh numeric ids, because an id may work only once, whatever the status of the refusal. Returns null if none
 * helps.
 */
export async function withWorkingNumber({ sample, clientFor }: Draft): Promise<Sample | null> {
  const others = sample.body.includes("${number}") ? [] : withNewNumbers(sample);
  const works = async (one: Sample): Promise<boolean> => (await clientFor(one).send()).isSuccess;
  // Alternates new and old ids, to rule out an intermittent error.
  for (const other of others) if ((await works(other)) && !(await works(sample)) && (await works(other))) return other;
  return null;
}

/**
 * Variants with `${number}` in one numeric id, starting with the last id, and then one with it in all ids. `mayChange`
 * filters the ids.
 */
export function withNewNumbers(sample: Sample, mayChange: (id: Leaf) => boolean = () => true): readonly Sample[] {
  const ids = leavesIn(sample.body)
    .filter(({ pointer }) => /(^|-)(id|no|number)$/.test(operationName(nameAt(pointer))))
    .filter((leaf) => /^\d{1,10}$/.test(String(leaf.value)) && mayChange(leaf));
  const singles = ids.slice(-NUMBER_TRIES_MAX).map((id) => [id]);
  return [...singles.toReversed(), ...(ids.length > 1 ? [ids] : [])].map((some) => ({
    ...sample,
    body: some.reduce((body, { pointer }) => withValue(body, pointer, "${number}"), sample.body),
  }));
}

/** Replaces each body value that the conflict response quotes, because that value is already taken. */
function withNewValues(sample: Sample, conflict: string): Sample {
  const wordsOf = (text: string): string => ` ${text.match(/[\p{L}\p{N}_-]+/gu)?.join(" ")} `;
  const quoted = leavesIn(sample.body).filter(
    ({ value }) =>
      typeof value === "string" &&
      /\w/.test(value) &&
      !value.includes("${") &&
      wordsOf(conflict).includes(wordsOf(value)),
  );
  if (conflict === "" || quoted.length === 0) return sample;
  return { ...sample, body: quoted.reduce((body, leaf) => withValue(body, leaf.pointer, markOf(leaf)), sample.body) };
}

/** A unique replacement for a value. List entries get different suffixes, and an e-mail address keeps its format. */
function markOf({ pointer, value }: Leaf): string {
  const index = Number(stepsOf(pointer).findLast((step) => /^\d+$/.test(step)) ?? 0);
  return `\${operation}${index === 0 ? "" : `-${index + 1}`}${String(value).includes("@") ? "@example.com" : ""}`;
}

/**
 * Runs the caller's last setup step for each operation. A step that opens a session may also create what the operation
 * uses up, such as a guest's basket.
 */
function withLastStepAsOwn(sample: Sample): Sample {
  const { setup = {}, ownSetup, ...request } = sample;
  const steps = Object.entries(setup);
  if (steps.length === 0) return sample;
  return {
    ...request,
    ...(steps.length > 1 && { setup: Object.fromEntries(steps.slice(0, -1)) }),
    ownSetup: { ...Object.fromEntries(steps.slice(-1)), ...ownSetup },
  };
}
