/** Changes a request that the service accepts only once, so that a run can send it many times. */

import type { Failure } from "../../core/fail.ts";
import { stepsOf } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { type Candidate, type Leaf, leavesIn, nameAt, operationName, type Sample } from "../../detect/sample.ts";
import type { Draft } from "./draft.ts";

/** A refusal may name one taken value at a time, and each try moves one step. */
export const USED_UP_TRIES_MAX = 4;
const NUMBER_TRIES_MAX = 4;

/** Null: the failure of its trial suggests no change. */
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

/** A numeric id may work only once, whatever status the refusal has. Null: no new number helps. */
export async function withWorkingNumber({ sample, clientFor }: Draft): Promise<Sample | null> {
  const others = sample.body.includes("${number}") ? [] : withNewNumbers(sample);
  const works = async (one: Sample): Promise<boolean> => (await clientFor(one).send()).isSuccess;
  // An error that comes and goes is not about the id.
  for (const other of others) if ((await works(other)) && !(await works(sample)) && (await works(other))) return other;
  return null;
}

/** The request with `${number}` in one of its numeric ids, the last first, and then in all. `mayChange` limits them. */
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

/** A conflict that quotes a value of the body says that this value is taken. */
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

/** The entries of a list must differ, and an e-mail address stays one. */
function markOf({ pointer, value }: Leaf): string {
  const index = Number(stepsOf(pointer).findLast((step) => /^\d+$/.test(step)) ?? 0);
  return `\${operation}${index === 0 ? "" : `-${index + 1}`}${String(value).includes("@") ? "@example.com" : ""}`;
}

/** A step that gives a session may also make what the operation uses up, such as the basket of a guest. */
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
