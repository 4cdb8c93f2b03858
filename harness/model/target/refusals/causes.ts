/** Gives a refusal the HTTP status of its cause, by comparing it with the refusals whose causes the experiments know. */

import type { LearnedError } from "../inner-error.ts";
import type { Responded } from "../operation.ts";
import { type Cause, filledIn, type Idle, isCode, wordingOf } from "./samples.ts";

type Meant = Pick<LearnedError, "status" | "signal">;

/** If several causes get the same response, a client must assume the first of them. */
const MEANINGS: readonly (readonly [Cause, Meant])[] = [
  ["failed", { status: 500 }],
  ["declined", { status: 402 }],
  ["repeat", { status: 409 }],
  ["invalid", { status: 400 }],
  ["mismatch", { status: 422, signal: "key" }],
  ["in-flight", { status: 409, signal: "wait" }],
];

const FLAG = /^(true|false)$/;
const HTTP_ERROR = /^[45]\d\d$/;

export class Causes {
  readonly #refusals: readonly Idle[];
  /** The field that holds the code of a refusal. Beside a flag such as `ok`, that is another field. */
  readonly #pointer: string | undefined;

  /** `pointers` are the fields that may hold the code, the most likely one first. */
  constructor(refusals: readonly Idle[], pointers: readonly string[]) {
    this.#refusals = refusals;
    const candidates = pointers
      .map((pointer) => ({
        pointer,
        values: refusals.flatMap(({ response }) => filledIn(response).get(pointer) ?? []),
      }))
      .filter(
        ({ values }) => 2 * values.length >= refusals.length && values.every((one) => isCode(one) && !FLAG.test(one)),
      );
    const likely = candidates.find(
      ({ values }) => new Set(values).size > 1 || values.every((one) => /\d{3}$/.test(one)),
    );
    this.#pointer = (likely ?? candidates[0])?.pointer;
  }

  codeIn(response: Responded): string | undefined {
    const value = filledIn(response).get(this.#pointer ?? "");
    return value !== undefined && isCode(value) ? value : undefined;
  }

  /** Returns undefined if neither an experiment nor the code shows the cause. */
  meaningOf(response: Responded): Meant | undefined {
    const [code, wording] = [this.codeIn(response), wordingOf(response)];
    const sameCode = this.#refusals.filter(
      (one) => this.codeIn(one.response) === code && (response.status < 300 || one.response.status === response.status),
    );
    const equal = sameCode.filter((one) => wordingOf(one.response) === wording);
    // Some services have one code, often 500, for errors and refusals alike. Only their messages differ.
    const isOnlyCode = sameCode.length === this.#refusals.length;
    const isGeneral =
      code === undefined ||
      isAlsoOfRefusals(sameCode) ||
      (isOnlyCode && (!HTTP_ERROR.test(code) || hasSeveralMeanings(sameCode)));
    const seen = meaningAmong(isGeneral ? equal : sameCode);
    const ofWording = meaningAmong(equal);
    if (isGeneral || seen?.status === 500) return seen;
    if (HTTP_ERROR.test(code)) return { ...ofWording, status: Number(code) };
    // A code that only a duplicate got so far may have other causes too.
    return ofWording ?? (hasSeveralMeanings(sameCode) || seen?.signal ? undefined : seen);
  }
}

function meaningAmong(refusals: readonly Idle[]): Meant | undefined {
  const has = (cause: Cause): boolean => refusals.some((one) => one.cause === cause);
  const [cause, meant] = MEANINGS.find(([one]) => has(one)) ?? [];
  return cause === "mismatch" && has("in-flight") ? { status: 409, signal: "key" } : meant;
}

function hasSeveralMeanings(refusals: readonly Idle[]): boolean {
  const meaningOf = ({ response }: Idle) =>
    meaningAmong(refusals.filter((one) => wordingOf(one.response) === wordingOf(response)))?.status;
  return new Set(refusals.map(meaningOf)).size > 1;
}

/** Whether the code of an error is used on purpose too. One other message is not enough, because a repeat may break a constraint. */
function isAlsoOfRefusals(sameCode: readonly Idle[]): boolean {
  const ofErrors = sameCode.flatMap(({ cause, response }) => (cause === "failed" ? wordingOf(response) : []));
  const others = sameCode.filter(({ response }) => !ofErrors.includes(wordingOf(response)));
  const wordings = new Set(others.map(({ response }) => wordingOf(response)));
  return ofErrors.length > 0 && wordings.size > 1 && others.some(({ cause }) => cause !== "invalid");
}
