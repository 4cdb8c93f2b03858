/** The operations of a scenario, each with its writes and with whether it can be compared with the samples. */
import { requestShape } from "../../model/run/footprint.ts";
import type { History } from "../../model/run/history.ts";
import type { Sample, Write } from "../../model/run/writes.ts";
import type { Attempt } from "../../model/target/operation.ts";
import { validOperations } from "../evidence/final-refusal.ts";
import { promisesEffect } from "../evidence/jobs.ts";
import { type ReferenceUse, referenceUses, rememberedReferences } from "../evidence/reference-use.ts";
import { hasResponse, isRejected, isServerError, isSuccess } from "../evidence/responses.ts";

export interface WrittenUse extends ReferenceUse {
  readonly scenario: string;
  readonly writes: readonly Write[];
  readonly endpoints: readonly string[];
  /** Every attempt that was not refused asked for what the samples asked for. */
  readonly isPlain: boolean;
  /** It is one plain operation within the retention of its key, so it must leave one footprint or none. */
  readonly isComparable: boolean;
  /** No other operation has its key, and a search of rows finds that key. */
  readonly hasOwnKey: boolean;
  readonly isAcknowledged: boolean;
  /** A fault or a failure may have interrupted it. */
  readonly isDisturbed: boolean;
  readonly isRefused: boolean;
}

const FINDABLE_KEY = /^(?=.*\d)[\w-]{16,}$/;

export function writtenUses(
  history: History,
  written: ReadonlyMap<string, readonly Write[]>,
  samples: readonly Sample[],
): readonly WrittenUse[] {
  const remembered = new Set(rememberedReferences(history));
  const valid = new Set(validOperations(history));
  const isLikeSamples = (attempt: Attempt): boolean => {
    const { kind } = attempt.payload;
    if (kind !== "original") return kind === "spelling";
    const shape = requestShape(attempt);
    return samples.some(({ endpoint, request }) => endpoint === attempt.endpoint && request === shape);
  };
  return referenceUses(history).map((use) => {
    const { reference, operations, attempts } = use;
    const kinds = operations.flatMap((operation) => operation.kinds);
    const endpoints = [...new Set(kinds.map(({ endpoint }) => endpoint))];
    const isPlain =
      endpoints.length === 1 &&
      (kinds.every(isLikeSamples) || attempts.every((one) => isRejected(history, one) || isLikeSamples(one.attempt)));
    const hasFailed = attempts.some(
      (one) => !hasResponse(one) || one.attempt.condition === "fails" || isServerError(one),
    );
    return {
      ...use,
      scenario: history.scenario.id,
      writes: written.get(reference) ?? [],
      endpoints,
      isPlain,
      isComparable: isPlain && operations.length === 1 && remembered.has(use),
      hasOwnKey: valid.has(use) && kinds.every(({ key }) => FINDABLE_KEY.test(key ?? "")),
      isAcknowledged: attempts.some((one) => isSuccess(history, one) && promisesEffect(history, one)),
      isDisturbed: history.faults.length > 0 || hasFailed,
      isRefused: attempts.every((one) => isRejected(history, one)),
    };
  });
}

/** It was sent once and nothing went wrong, so it is as good as a sample. */
export function isControl(use: WrittenUse): boolean {
  return use.attempts.length === 1 && use.isComparable && use.hasOwnKey && use.isAcknowledged && !use.isDisturbed;
}
