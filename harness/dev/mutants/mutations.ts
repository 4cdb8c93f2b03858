/** Applies each mutation operator wherever it fits in a file, so that no author chooses the bugs. */

import { hashOf } from "../../core/random.ts";
import {
  withoutCondition,
  withoutKeyColumn,
  withoutLock,
  withoutTransaction,
  withoutUnique,
} from "./operators/guards.ts";
import { withoutFingerprintField, withoutKeyPart } from "./operators/parts.ts";
import { withErrorAsDecline, withLossyReplay, withStoredRefusal } from "./operators/responses.ts";
import { edited, type Operator, sourceOf } from "./operators/source.ts";
import {
  outsideTransaction,
  withoutCheck,
  withSwallowedError,
  withSwappedChecks,
  withSwappedSteps,
} from "./operators/steps.ts";

export interface Mutation {
  /** An id such as `lock-3fa2`. It is stable while the mutated line is unchanged, so labels survive other edits. */
  readonly id: string;
  readonly path: string;
  readonly line: number;
  readonly does: string;
  /** The whole file after the mutation. */
  readonly text: string;
}

export const OPERATORS: Readonly<Record<string, readonly Operator[]>> = {
  lock: [withoutLock],
  unique: [withoutUnique],
  transaction: [withoutTransaction, outsideTransaction],
  condition: [withoutCondition],
  check: [withoutCheck],
  key: [withoutKeyColumn, withoutKeyPart],
  fingerprint: [withoutFingerprintField],
  swallow: [withSwallowedError],
  swap: [withSwappedSteps, withSwappedChecks],
  response: [withLossyReplay, withStoredRefusal, withErrorAsDecline],
};

export function mutationsOf(path: string, text: string): readonly Mutation[] {
  const source = sourceOf(path, text);
  const lines = text.split("\n");
  const ids = new Set<string>();
  return Object.entries(OPERATORS).flatMap(([kind, operators]) =>
    operators
      .flatMap((operator) => operator(source))
      .map(({ does, edits }) => {
        const line = text.slice(0, edits[0].from).split("\n").length;
        const id = unusedId(kind, `${path} ${does} ${lines[line - 1]?.trim()}`, ids);
        ids.add(id);
        return { id, path, line, does, text: edited(text, edits) };
      }),
  );
}

function unusedId(kind: string, text: string, used: ReadonlySet<string>): string {
  const id = `${kind}-${hashOf(text).toString(16).slice(-4)}`;
  return used.has(id) ? unusedId(kind, `${text} again`, used) : id;
}

/** Makes the mutation that a `service.yaml` spells out. Such a service lacks an idea, which no operator can remove. */
export function writtenMutation(
  id: string,
  { does, edits }: { readonly does: string; readonly edits: Readonly<Record<string, string>> },
  path: string,
  text: string,
): Mutation {
  const [first = ""] = Object.keys(edits);
  return {
    id,
    path,
    line: text.slice(0, text.indexOf(first)).split("\n").length,
    does,
    text: withTexts(text, edits, path),
  };
}

/** Replaces the first occurrence of each old text with its new one. */
export function withTexts(code: string, edits: Readonly<Record<string, string>>, path: string): string {
  return Object.entries(edits).reduce((result, [old, text]) => {
    if (!result.includes(old)) throw new Error(`found no \`${old}\` in ${path}. Correct that text in service.yaml`);
    return result.replace(old, () => text);
  }, code);
}
