/**
 * Derives structured fields from the sentences and ids in histories and reports of earlier releases. The patterns match
 * what those releases wrote, so they never change. No other code should parse our own messages.
 */

import type { Attempt } from "../target/operation.ts";
import type { MemberFacts } from "./route-facts.ts";
import type { SituationId } from "./scorecard.ts";
import type { SkipKind } from "./skip-kind.ts";
import type { ViolationKind } from "./violation-kind.ts";
import type { WatchGaps } from "./writes.ts";

/** Maps the reason for a skip to its kind. The first match wins. */
const SKIPS: readonly (readonly [pattern: RegExp, kind: SkipKind])[] = [
  [/names no (?:books|ground truth)( \(effects\))?$/, "no-effects"],
  [/only a target that .* starts/, "not-started"],
  [/no operation calls a|\(\$\{processor\}\)/, "no-calls"],
  [/--budget/, "no-time"],
  [/--quick|^a quick run/, "quick"],
  [/\(start\.replicas\)/, "one-replica"],
  [/\(\$\{postgres\}\)/, "no-postgres"],
  [/only one caller/, "one-caller"],
  [/no outcome fields/, "no-outcome"],
  [/<name>\.invalid/, "no-invalid"],
  [/<name>\.slow/, "no-slow"],
  [/<name>\.fails/, "no-fails"],
  [/names no key records/, "no-records"],
  [/contract\.retentionMs/, "long-retention"],
  [/<name>\.also/, "one-credential"],
  [/only one operation/, "one-operation"],
  [/<name>\.failpoints/, "no-failpoints"],
  [/<name>\.setup/, "no-setup"],
  [/<name>\.query/, "no-query"],
  [/<name>\.large/, "no-large"],
  [/no second spelling/, "no-spelling"],
  [/start\.redeploy/, "no-redeploy"],
  [/names no (?:books|ground truth) \(totals\)/, "no-totals"],
  [/\(effects\.sql\)/, "no-effects-query"],
  [/no libfaketime/, "no-faketime"],
  [/\(deliveries\)|names no deliveries/, "no-deliveries"],
  [/^the target calls only/, "only-processor"],
  [/^no resource takes a second operation/, "no-second-call"],
  [/\(sign\)/, "unsigned"],
  [/uses no \$\{redis\} or/, "no-store"],
  [/uses no \$\{redis\} that/, "no-redis"],
  [/no request has a list of items/, "no-list"],
  [/have no suffix/, "no-suffix"],
  [/leaves no claim behind|^no request was seen to take a key over|^no request writes anything/, "no-such-step"],
  [/^(by the contract|the contract (leaves|names no|does not|promises))/, "not-promised"],
  [/^a failover needs/, "no-failover"],
  [/\$\{(redis|postgres)\}/, "no-proxied-store"],
  [/^left out, because/, "left-out"],
];

export function olderSkipKind(reason: string): SkipKind {
  return SKIPS.find(([pattern]) => pattern.test(reason))?.[1] ?? "other";
}

/**
 * Recognises the violation kinds that headlines and repairs depend on. `text` is tested against the message and
 * `actual`, and the first match wins.
 */
const KINDS: readonly (readonly [invariant: RegExp, text: RegExp, kind: ViolationKind])[] = [
  [/^acknowledged-/, /(processor|provider)[^\n]*$/, "missing-charge"],
  [/^acknowledged-/, /./, "missing-effect"],
  [/^(at-most-one-effect|consumed-once)$/, /./, "extra-effect"],
  [/^no-effect-without-acceptance$/, /failed job/, "effect-of-failed-job"],
  [/^no-effect-without-acceptance$/, /./, "effect-of-refused-request"],
  [/^atomic-record-and-effect$/, /completed record and no effect/, "record-without-effect"],
  [/^atomic-record-and-effect$/, /./, "effect-without-record"],
  [/^duplicates-cause-no-server-error$/, /\n0 /, "timeout"],
  [/^duplicates-cause-no-server-error$/, /./, "server-error"],
  [/^every-key-resolves$/, /led to the job/, "endless-job"],
  [/^every-key-resolves$/, /blocked other sessions.*outlasts the lease/, "lock-outlasts-lease"],
  [/^every-key-resolves$/, /outlasts the lease/, "key-outlasts-lease"],
  [/^replay-is-identical$/, /differ in the job/, "other-job"],
  [/^replay-is-identical$/, /differ in the header .*\nno such/, "missing-header"],
  [/^replay-is-identical$/, /differ in the header/, "other-header"],
];

export function olderViolationFields({
  invariant,
  message,
  actual,
}: Readonly<Record<"invariant" | "message" | "actual", string>>): {
  readonly kind?: ViolationKind;
  readonly header?: string;
} {
  const [, , kind] = KINDS.find(([id, text]) => id.test(invariant) && text.test(`${message}\n${actual}`)) ?? [];
  const [, header] = /differ in the header ([\w-]+)/.exec(message) ?? [];
  return { ...(kind && { kind }), ...(header && { header }) };
}

const ENDINGS = [
  [/^the run was interrupted/, "interrupted"],
  [/^the target was lost/, "target-lost"],
  [/^the run failed/, "failed"],
  [/^the history ends before/, "cut"],
] as const;

export function olderEnding(reasons: readonly string[]): (typeof ENDINGS)[number][1] | "done" {
  return ENDINGS.find(([pattern]) => reasons.some((reason) => pattern.test(reason)))?.[1] ?? "done";
}

/** Normalises reasons whose wording differs between releases, so that `--known` can compare them. */
export function reasonIdentity(reason: string): string {
  const [, undecided] =
    /^(?:it is undecided|Idemproof cannot tell) whether writes to (.+) are effects:/.exec(reason) ?? [];
  if (undecided !== undefined) return `undecided ${undecided}`;
  return /^every operation (was answered alike|got the same response)/.test(reason)
    ? "equal responses"
    : reason.replaceAll("clean play", "baseline");
}

/**
 * In older histories, the scenario `other-credential` changes the credential with every attempt. An attempt's id ends
 * in its number, such as `#2`.
 */
export function olderCredentialsDiffer(one: Attempt, other: Attempt): boolean {
  const numberOf = ({ id }: Attempt): number => Number(/\d+$/.exec(id)?.[0]);
  return one.scenario === "other-credential" && Math.abs(numberOf(other) - numberOf(one)) === 1;
}

const MEASURE =
  /^the (?:number of (?:rows in|rows deleted from|rows changed in|changes to|updates of its row in)|change to) ([\w$./:]+): /;

export function olderMeasure(expected: string): { readonly what: string; readonly site: string | undefined } {
  return { what: expected.replace(/: .*/s, ""), site: MEASURE.exec(expected)?.[1] };
}

/** Parses a wrong total. `expected` and `actual` both have the form `name: value`. */
export function olderAmounts({ expected, actual }: Readonly<Record<"expected" | "actual", string>>) {
  const at = expected.lastIndexOf(": ");
  return at < 0 ? {} : { what: expected.slice(0, at), found: actual.slice(at + 2), due: expected.slice(at + 2) };
}

/** Whether an older history comes from `explore`. This skip reason is the only sign of that. */
export function olderSkipExplores(reason: string | null): boolean {
  return reason === "no time was left (--budget)";
}

/** Parses a request name such as `admin: POST /orders #2 with a new key`. */
export function olderMemberFacts(member: string): MemberFacts {
  return {
    route: member.replace(/^.*?(?=\b[A-Z]+ \/)/, "").replace(/ (#\d|with |as the user |for the same ).*/, ""),
    otherField: / with another (.+)$/.exec(member)?.[1],
  };
}

export function olderLoadLimit(reasons: readonly string[]): "generator" | "missing-shard" | null {
  if (reasons.some((reason) => reason.startsWith("the generator "))) return "generator";
  return reasons.some((reason) => /^shards? \d[^:]* (missing|without a load\.json)/.test(reason))
    ? "missing-shard"
    : null;
}

export function olderWatchGaps(omitted: readonly string[]): WatchGaps {
  const matches = (pattern: RegExp) => omitted.map((one) => pattern.exec(one)).filter((one) => one !== null);
  const unread = matches(/^what (\S+) wrote to (.+?) could not be read\. /);
  return {
    stores: matches(/^writes to (.+) are not watched$/).map(([, store = ""]) => store),
    missesWrites: matches(/^writes to /).length > 0,
    unread: unread.map(([, command = "", table = ""]) => ({ table, command })),
    isStreamLost: matches(/^the change stream was lost/).length > 0,
  };
}

export function olderPhrases(wordsOfTrial: string): readonly string[] {
  return wordsOfTrial.split(", then ");
}

/** Derives the scorecard column of a missed trial from its description, which is all that older histories store. */
export function olderMissedSituation(words: string): SituationId {
  if (/\bkill/.test(words)) return "crash";
  if (/\bpaused for\b/.test(words)) return "lease";
  if (/\b(error|fail\w*|lost|refused)\b/.test(words)) return "errors";
  return /\b(duplicate|poll|job)\b/.test(words) ? "at-once" : "races";
}
