/**
 * Reads the sentences in histories and reports of format 1, for the upgrades of both. The patterns match what earlier
 * releases wrote, so they never change. No other code should parse our own messages.
 */

import type { SituationId } from "../scorecard.ts";
import type { SkipKind } from "../skip-kind.ts";
import type { WatchGaps } from "../writes.ts";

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

export function skipKindIn(reason: string): SkipKind {
  return SKIPS.find(([pattern]) => pattern.test(reason))?.[1] ?? "other";
}

export function watchGapsIn(omitted: readonly string[]): WatchGaps {
  const matches = (pattern: RegExp) => omitted.map((one) => pattern.exec(one)).filter((one) => one !== null);
  const unread = matches(/^what (\S+) wrote to (.+?) could not be read\. /);
  return {
    stores: matches(/^writes to (.+) are not watched$/).map(([, store = ""]) => store),
    missesWrites: matches(/^writes to /).length > 0,
    unread: unread.map(([, command = "", table = ""]) => ({ table, command })),
    isStreamLost: matches(/^the change stream was lost/).length > 0,
  };
}

/** Derives the scorecard column of a missed trial from its description. */
export function missedSituationIn(words: string): SituationId {
  if (/\bkill/.test(words)) return "crash";
  if (/\bpaused for\b/.test(words)) return "lease";
  if (/\b(error|fail\w*|lost|refused)\b/.test(words)) return "errors";
  return /\b(duplicate|poll|job)\b/.test(words) ? "at-once" : "races";
}

/** `again` has replaced the command `replay`, and takes the same arguments. */
export function withAgain(command: string): string {
  return command.replace(" replay ", " again ");
}
