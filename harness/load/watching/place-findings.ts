/**
 * Compares the expected and the counted changes of a table, column, or route over a whole load, and turns the ledger's
 * decision into findings.
 */
import { counted } from "../../core/counted.ts";
import type { RunFacts } from "../../model/run/event.ts";
import type { Share } from "../../model/run/footprint.ts";
import type { Shard } from "../../model/run/shard.ts";
import type { Tally } from "../../model/run/tally.ts";
import { choicesFor, type TableRules } from "../../model/run/writes.ts";
import type { Micros } from "../../model/target/operation.ts";
import { HOW_TO_TIE } from "../../operations/judge/ledger/call-questions.ts";
import { type Decision, decisionOn, type LoadAccount, violationOf } from "../judging/account-findings.ts";
import { type Findings, gapOf, NO_FINDINGS, omission } from "../judging/findings.ts";
import { countText } from "../report/load-words.ts";
import type { Balance, Conservation } from "./conservation.ts";

/** What the watcher knows about a place, apart from its counts. */
export interface PlaceFacts {
  readonly run: Pick<RunFacts, "contract" | "books">;
  readonly rules: TableRules;
  readonly shard: Shard;
  readonly endedAt: Micros;
  /** True if the requests differ in their values, such as amounts from a data file. */
  readonly isVaried: boolean;
  /** Setups or jobs also write to this place. */
  readonly isCrowded: boolean;
  /** The place was still changing when the load ended. */
  readonly isBusy: boolean;
  /** True if the load waited for background work before it ended. */
  readonly hasWaited: boolean;
  /** True if the load has already seen harm that the target file documents as a known limit. */
  readonly isLimited: boolean;
}

export function placeFindings(conservation: Conservation, id: string, facts: PlaceFacts): Findings {
  const { isVaried, shard, run } = facts;
  const balanceOf = (takesOdd: boolean): Balance => conservation.balanceAt(id, { takesOdd, shards: shard.count });
  const [strict, loose] = [balanceOf(false), balanceOf(true)];
  // Odd changes count only for sums with varying requests, where an unusual amount belongs to another request. An
  // unusual row may only record a failure.
  const balance = isVaried && strict.share.site?.kind === "sum" ? loose : strict;
  const { share, seen, odd, steps, unused, at } = balance;
  const isAlone = balance.isExplained && !facts.isCrowded && !facts.isBusy;
  const mayCome = share.isLate === true && (facts.isBusy || !facts.hasWaited);
  // With varying values, a missing change alone proves no loss, because some requests may have nothing to write here.
  const provesLoss = share.proves.lost && !mayCome && (share.isCounted || !isVaried);
  const decision = decisionOn([
    ceilingOf(balance, facts, share.proves.twice && isAlone),
    floorOf(share, seen, facts, provesLoss),
    ...(isVaried ? [ceilingOf(loose, facts, false)] : []),
    // Identical requests must change a sum by the same amount, so this check counts only changes of that amount.
    ...(!isVaried && share.site?.kind === "sum"
      ? [floorOf(share, seen - odd, facts, false, " by the usual amount")]
      : []),
  ]);
  if (decision === undefined) {
    if (steps === 0 || unused === 0) return NO_FINDINGS;
    const hidden = share.may === Infinity ? "any number of them" : `up to ${countText(Math.min(unused, steps))}`;
    const text = `${changesTo(share)} name no operation, and ${slackText(share)}: ${hidden} may be repeats`;
    return { ...omission(text), inexact: [share.id] };
  }
  if (!decision.isProved) return questionOf(decision, share, facts.rules, isAlone);
  if (decision.harm === "lost") return violationOf(decision);
  const { retentionMs } = run.contract;
  const { count } = decision.account.evidence;
  if (retentionMs !== "undocumented" && at >= conservation.interruptedAt + retentionMs * 1000) {
    return gapOf(
      `${surplusText(balance)}. A request may have waited in the service for longer than the retention of ${retentionMs} ms. Start the service with a longer retention (\`load.env\`), and name it in \`load.retentionMs\``,
    );
  }
  return facts.isLimited || count === 0 ? { ...NO_FINDINGS, limited: count } : violationOf(decision);
}

/** Explains why the expected number of changes is a range, and not an exact number. */
export function slackText({ isOptional }: Share): string {
  return isOptional ? "only some operations make one" : "the outcome of some requests is unknown";
}

/** The upper bound: the changes must never exceed what the operations started so far may make. */
function ceilingOf(balance: Balance, facts: PlaceFacts, isProof: boolean): LoadAccount {
  const { share, peak, operations, at } = balance;
  const { index, count: shards } = facts.shard;
  const estimate = `. So retries took effect again, in about ${counted(operations, "operation")}. That count is an estimate, because these ${nounOf(share)}s name no operation`;
  return {
    ...accountOf(share, facts, { least: peak.steps, most: Infinity, isProof }),
    may: peak.may,
    evidence: {
      message: surplusText(balance) + (isProof ? estimate : ""),
      expected: `at most ${changesTo(share, peak.may)}`,
      actual: changesTo(share, peak.steps),
      // Each shard sees all surplus changes, so it reports only its share.
      count: Math.floor((operations + shards - index) / shards),
      atMs: at / 1000,
    },
  };
}

/** The lower bound: at the end, all changes that the acknowledged operations must make have to exist. */
function floorOf(share: Share, seen: number, facts: PlaceFacts, isProof: boolean, how = ""): LoadAccount {
  const must = share.must - (share.mayLack ?? 0);
  return {
    ...accountOf(share, facts, { least: 0, most: seen, isProof }),
    must,
    evidence: {
      message: `the acknowledged operations lack ${changesTo(share, must - seen)}${how}`,
      expected: changesTo(share, must),
      actual: changesTo(share, seen),
      count: Math.ceil((must - seen) / share.unit),
      atMs: facts.endedAt / 1000,
    },
  };
}

function accountOf(
  { name, site, isMain }: Share,
  { run }: PlaceFacts,
  counts: Pick<Tally, "least" | "most" | "isProof">,
): Omit<LoadAccount, "evidence"> {
  const source = site === null ? "call" : "table";
  const tally = { source, site: name, isMain: isMain && !run.books.effects, ...counts } as const;
  return { told: "success", must: 0, may: Infinity, accepted: 0, tallies: [tally] };
}

function questionOf({ account, harm }: Decision, share: Share, rules: TableRules, isAlone: boolean): Findings {
  const { name, site, isCounted } = share;
  const isUncountable = harm === "twice" && !isAlone;
  const message = isUncountable
    ? `each request ${nounOf(share)}s ${name}, and so does something else, so ${changesTo(share)} could not be counted`
    : account.evidence.message;
  // Asks no question, because `tables.count` in the target file has already answered it.
  if (isCounted) return gapOf(`tables.count: ${message}`);
  const question =
    site === null
      ? { message: `${message}. ${HOW_TO_TIE}`, choices: [] }
      : { message, choices: [...choicesFor([name], rules, harm === "lost")] };
  return { ...NO_FINDINGS, weakEvidence: [{ name, harms: isUncountable ? [harm, "lost"] : [harm], ...question }] };
}

function surplusText({ share, peak }: Balance): string {
  return `found ${changesTo(share, peak.steps)}, but the operations that were sent can make at most ${countText(peak.may)}`;
}

/** Formats a phrase such as `2 changes to wallets.balance`. */
function changesTo(share: Share, count?: number): string {
  const number = count === undefined ? "" : `${countText(count)} `;
  return `${number}${nounOf(share)}${count === 1 ? "" : "s"} to ${share.name}`;
}

function nounOf({ site }: Share): string {
  return site === null ? "call" : "change";
}
