/** What the watch of a load finds beyond its windows: places that do not add up, and sources that it could not read. */
import { counted } from "../../core/counted.ts";
import { grouped } from "../../core/grouped.ts";
import { acknowledgedEffectExists } from "../../judge/invariants/acknowledged-effect-exists.ts";
import { atMostOneEffect } from "../../judge/invariants/at-most-one-effect.ts";
import { oneDownstreamOperation } from "../../judge/invariants/one-downstream-operation.ts";
import { totalsCountOnce } from "../../judge/invariants/totals-count-once.ts";
import { HOW_TO_TIE } from "../../judge/ledger/call-questions.ts";
import type { RunFacts } from "../../model/run/event.ts";
import type { Share } from "../../model/run/footprint.ts";
import { choicesFor } from "../../model/run/writes.ts";
import type { Harm } from "../../model/target/harm.ts";
import type { LoadViolation } from "../../report/load-report.ts";
import { countText } from "../../report/reporters/load-words.ts";
import {
  combinedViolations,
  type Findings,
  gapOf,
  NO_FINDINGS,
  omission,
  rankOf,
  together,
} from "../judging/findings.ts";
import type { Balance } from "./conservation.ts";
import type { LoadWatch } from "./load-watch.ts";

export interface LoadOutcome {
  readonly run: Pick<RunFacts, "contract" | "books" | "undecided">;
  /** The pause in the service's work that ended the load. Null: some verdict is not final, so nothing adds up. */
  readonly quietMs: number | null;
}

const SWITCH_OFF = "To check only `effects` and `totals`, add --no-watch";

/** One operation may be found in its window and at several places. So the highest count stands for all. */
export function withWatchFindings(ofWindows: Findings, watch: LoadWatch, outcome: LoadOutcome): Findings {
  const places = outcome.quietMs === null ? [] : watch.parts.conservation.places;
  const found = places.map((id) => new Place(watch, { ...outcome, isLimited: ofWindows.limited > 0 }, id).findings());
  const parts = [ofWindows, ...ofSources(watch), ...found];
  const all = parts.reduce(together);
  const byInvariant = grouped(
    parts.flatMap(({ violations }) => violations),
    ({ invariant }) => invariant,
  );
  const violations = [...byInvariant.values()].map((same) => {
    const [worst = same[0]] = same.toSorted((one, other) => rankOf(one) - rankOf(other));
    return { ...worst, count: Math.max(...same.map(({ count }) => count)) };
  });
  const duplicated = Math.max(...parts.map((one) => one.duplicated));
  const { changes, readMs } = watch.streams.cost;
  const dependencies = all.watched.dependencies.filter((name) => !watch.calls?.isUnjudged(name));
  return {
    ...all,
    duplicated,
    ...(duplicated > ofWindows.duplicated && { isEstimate: true as const }),
    violations: combinedViolations(violations),
    watched: { ...all.watched, dependencies },
    watching: { changes, readMs: Math.round(readMs) },
  };
}

function ofSources({ streams, settings, tables, calls, parts: { clean } }: LoadWatch): readonly Findings[] {
  const { calibration } = settings.tables;
  const failure = streams.failure ?? (typeof calibration === "string" ? calibration : null);
  const { missing } = streams.found;
  const unexplained = [...(tables?.unexplained ?? []), ...(calls?.unexplained ?? [])].sort();
  return [
    ...(failure === null ? [] : [gapOf(clean(`the change stream was lost: ${failure}. ${SWITCH_OFF}`))]),
    ...missing.map((reason) => gapOf(clean(`no table was watched, because ${reason}. ${SWITCH_OFF}`))),
    ...streams.found
      .omitted()
      .flatMap((text) => (missing.some((one) => text.includes(one)) ? [] : omission(clean(text)))),
    ...(unexplained.length === 0
      ? []
      : [omission(`not judged: ${unexplained.join(", ")} (it also changes without requests)`)]),
  ];
}

/** `isLimited`: the windows have shown harm that the target file documents. */
type PlaceOutcome = LoadOutcome & { readonly isLimited: boolean };

/** A table, a column, or a route. */
class Place {
  readonly #watch: LoadWatch;
  readonly #outcome: PlaceOutcome;
  readonly #balance: Balance;
  readonly #share: Share;
  /** With the changes that are not like those of the samples. */
  readonly #loose: Balance;
  readonly #isVaried: boolean;

  constructor(watch: LoadWatch, outcome: PlaceOutcome, id: string) {
    const { conservation, shard, sent } = watch.parts;
    const strict = conservation.balanceAt(id, { takesOdd: false, shards: shard.count });
    this.#watch = watch;
    this.#outcome = outcome;
    this.#share = strict.share;
    this.#isVaried = sent.varied.size > 0;
    this.#loose = conservation.balanceAt(id, { takesOdd: true, shards: shard.count });
    // An odd row may record a failure. An odd amount is that of another request.
    this.#balance = this.#isVaried && strict.share.site?.kind === "sum" ? this.#loose : strict;
  }

  findings(): Findings {
    const { streams, parts, tables } = this.#watch;
    const { name, site, may, must } = this.#share;
    const { steps, surplus, lacking, unused } = this.#balance;
    if (site !== null && streams.failure !== null) return NO_FINDINGS;
    const isMarked = must === 0 && site !== null && tables?.sampled.marked.includes(site.table);
    if (parts.shard.count > 1 && steps > 0 && !isMarked) {
      // A shard knows only its own setups. These changes name those of other shards, which judge them.
      if (must === 0 && site !== null && tables?.sampled.isNamedBySetup(site.table, parts.withSetup))
        return NO_FINDINGS;
      return gapOf(
        `changes to ${name} cannot be matched to operations, so shards cannot count them. Run the load in one process`,
      );
    }
    if (surplus > 0) return this.#ofSurplus();
    if (lacking > 0) return this.#ofLoss();
    if (this.#isVaried && this.#loose.surplus > 0) {
      return this.#question(
        ["twice"],
        `${name} has ${counted(this.#loose.surplus, "change")} more than the operations explain`,
      );
    }
    if (steps === 0 || unused === 0) return NO_FINDINGS;
    const hidden = may === Infinity ? "any number of them" : `up to ${countText(unused)}`;
    return omission(
      `${this.#what} name no operation, and the outcome of some requests is unknown: ${hidden} may be repeats`,
    );
  }

  get #what(): string {
    return `${this.#share.site === null ? "calls" : "changes"} to ${this.#share.name}`;
  }

  #counted(count: number): string {
    return count === 1 ? `1 ${this.#what.replace("s to", " to")}` : `${countText(count)} ${this.#what}`;
  }

  #ofSurplus(): Findings {
    const { settings, tables, parts } = this.#watch;
    const { id, name, site, proves } = this.#share;
    const { steps, surplus, at, isExplained } = this.#balance;
    const isCrowded = site === null ? settings.calls?.crowded.includes(id) : tables?.sampled.crowded.has(site.table);
    if (!isExplained || isCrowded || this.#watch.idleMsAt(id) < (this.#outcome.quietMs ?? 0)) {
      const message = `each request ${site === null ? "calls" : "changes"} ${name}, and so does something else, so ${this.#what} could not be counted`;
      return this.#question(["twice", "lost"], message);
    }
    const numbers = `found ${this.#counted(steps)}, but the operations that were sent can make at most ${countText(steps - surplus)}`;
    if (!proves.twice) return this.#question(["twice"], numbers);
    const { retentionMs } = this.#outcome.run.contract;
    if (retentionMs !== "undocumented" && at >= parts.conservation.interruptedAt + retentionMs * 1000) {
      const advice = "Start the target with a longer retention (`load.env`), and name it in `load.retentionMs`";
      return gapOf(
        `${numbers}. A request may have waited in the service for longer than the retention of ${retentionMs} ms. ${advice}`,
      );
    }
    // Each shard sees all of them, and reports its part.
    const { index, count: shards } = parts.shard;
    const count = Math.floor((this.#balance.operations + shards - index) / shards);
    if (this.#outcome.isLimited) return { ...NO_FINDINGS, limited: count };
    const message = `${numbers}. So retries took effect again, in about ${counted(this.#balance.operations, "operation")}. That count is an estimate, because these ${site === null ? "calls" : "changes"} name no operation`;
    const evidence = {
      message,
      expected: `at most ${this.#counted(steps - surplus)}`,
      actual: this.#counted(steps),
    };
    return count === 0 ? NO_FINDINGS : { ...this.#violation("twice", count, at, evidence), duplicated: count };
  }

  #ofLoss(): Findings {
    const { must, unit, proves, isCounted } = this.#share;
    const { lacking } = this.#balance;
    const message = `the acknowledged operations lack ${this.#counted(lacking)}`;
    // A row of a data file may have nothing to write there.
    if (!proves.lost || (this.#isVaried && !isCounted)) return this.#question(["lost"], message);
    const evidence = {
      message,
      expected: this.#counted(must),
      actual: this.#counted(must - lacking),
    };
    return this.#violation("lost", Math.ceil(lacking / unit), this.#watch.parts.sent.latestAt, evidence);
  }

  #violation(
    harm: "twice" | "lost",
    count: number,
    at: number,
    evidence: Pick<LoadViolation, "message" | "expected" | "actual">,
  ): Findings {
    const { site, isMain } = this.#share;
    const source = site === null ? "call" : isMain && !this.#outcome.run.books.effects ? "main" : "part";
    const [{ id, statement }, kind] = VIOLATED[harm][source];
    const violation = { invariant: id, statement, kind, harm, count, atMs: at / 1000, ...evidence };
    const violations = [{ ...violation, key: null, attempts: [], history: null, page: null }];
    return { ...NO_FINDINGS, violations, violatedAtMs: [at / 1000] };
  }

  #question(harms: readonly Harm[], message: string): Findings {
    const { name, site, isCounted } = this.#share;
    // The target file has given its answer already.
    if (isCounted) return gapOf(`tables.count: ${message}`);
    const question =
      site === null
        ? { message: `${message}. ${HOW_TO_TIE}`, choices: [] }
        : { message, choices: [...choicesFor([name], this.#watch.settings.tables.rules)] };
    return { ...NO_FINDINGS, weakEvidence: [{ name, harms, ...question }] };
  }
}

const VIOLATED = {
  twice: {
    main: [atMostOneEffect, "extra-effect"],
    part: [totalsCountOnce, "wrong-total"],
    call: [oneDownstreamOperation, "extra-call"],
  },
  lost: {
    main: [acknowledgedEffectExists, "missing-effect"],
    part: [totalsCountOnce, "wrong-total"],
    call: [acknowledgedEffectExists, "missing-call"],
  },
} as const;
