/** Builds the page that compares the guarantees and costs of the idempotency designs. */

import type { BenchClass } from "../../load/bench/report/bench-class.ts";
import type { BenchReport, BenchTarget } from "../../load/bench/report/bench-report.ts";
import { costText, differenceText, loadText } from "../../load/bench/report/bench-words.ts";
import { bytesText, volumeText } from "../../load/bench/report/storage-words.ts";
import { machineText, NOTHING } from "../../load/report/load-words.ts";
import type { Report } from "../../report/report.ts";
import { table } from "../docs/markdown.ts";
import { APPROACHES, type Approach, OBSERVED, type Observed } from "./store-approaches.ts";

/** The results of the test runs of one idempotency design. */
export type RunResults = Pick<Report, "scenarios" | "limits">;

export interface StoresResults {
  /** The command that writes this page. */
  readonly command: string;
  /** The results, keyed by the name of the approach. */
  readonly runs: ReadonlyMap<string, RunResults>;
  readonly bench: BenchReport;
}

const WHY_IT_COSTS = `## Why keys in the database cost more

Redis responds before anything is on a disk, and takes no part in the transaction of the effect. The extra time buys three things:

- The effect and its key record are committed together. With two stores, a process can die between the two writes.
- The record is as durable as the effect. A Redis that loses its last second loses keys whose operations took effect.
- The database fences a holder that outlived its claim.

No failover of PostgreSQL or MySQL was tested. Times depend on the machine and the load, so compare them only within one bench.
This command compares the reference with its one-transaction variant and with other ways to claim a key:

\`\`\`sh
npm run -s idemproof -- bench targets/reference targets/reference/one-transaction.yaml targets/claims/*/
\`\`\``;

const SKIP_KEYS = `## When to skip keys altogether

- **The client can name what it creates**, and a second request would say the same: \`PUT\` to an id of the client, with a
  unique constraint. There is nothing to store, to expire, or to clean up.
- **The operation is idempotent by itself**, such as "set the address to …" or "cancel the order".
- **A second effect does no harm**, and is rare enough without keys.

Keys are needed when a second call to another service would do harm, when a retry must get exactly the first response, or
when the client cannot choose the id. Webhooks and messages bring a key with them:
[store their id with the effect](../../docs/guides/jobs.md#webhooks).`;

export function storesPage({ command, runs, bench }: StoresResults): string {
  const measured = (name: string): BenchTarget | undefined => bench.targets.find(({ target }) => target === name);
  const costs = (name: BenchClass): string =>
    table(
      ["approach", "p50", "p90", "statements", "commits", "log bytes", "Redis commands"],
      APPROACHES.map((approach) => [`\`${approach.name}\``, ...costCells(measured(approach.name), name)]),
    );
  return `${[
    "# Which way to keep the promise of “once”",
    `Written by \`${command}\` on ${bench.startedAt.slice(0, 10)}. ${machineText(bench)}.`,
    ...(bench.result === "pass" ? [] : [`**The bench is ${bench.result}**: ${bench.reasons.join("; ")}.`]),
    table(
      ["approach", "how it works", "what it promises", "choose it if"],
      APPROACHES.map(({ name, path, how, promise, fits }) => [`[\`${name}\`](../../${path})`, how, promise, fits]),
    ),
    "## What was seen under which fault",
    table(
      ["approach", ...OBSERVED.map(({ title }) => title)],
      APPROACHES.map(({ name }) => [`\`${name}\``, ...OBSERVED.map((one) => seen(runs.get(name), one))]),
    ),
    `**twice**: the operation took effect again, as the target file [documents](../../docs/reference/target-file.md). ${NOTHING}: the approach has no such store, or this machine cannot cause the fault.`,
    "## What a first use costs",
    "More than the same operation without keys, with 95 % intervals in milliseconds. In brackets: the difference to that operation.",
    costs("first-use"),
    "## What a replay costs",
    "Less than zero: a replay does not do the work of the operation.",
    costs("replay"),
    "`sharded` sends to one of its databases what `reference` sends, and stores the same records.",
    `Load: ${loadText(bench)}. [All figures](bench.md)`,
    "## What the keys take",
    `${volumeText(bench.volume)}, with small responses.`,
    table(
      ["approach", "a record", "all records", "where"],
      APPROACHES.map((approach) => [`\`${approach.name}\``, ...storageCells(approach, measured(approach.name))]),
    ),
    WHY_IT_COSTS,
    SKIP_KEYS,
  ].join("\n\n")}\n`;
}

function seen(run: RunResults | undefined, { when, scenarios }: Observed): string {
  const limit = run?.limits?.find((one) => one.when === when);
  if (limit !== undefined) return `**${limit.harm}**`;
  const verdicts = run?.scenarios.filter(({ id }) => scenarios.includes(id)).map(({ verdict }) => verdict) ?? [];
  if (verdicts.includes("fail")) return "**broken**";
  if (verdicts.includes("inconclusive")) return "not decided";
  return verdicts.includes("pass") ? "kept" : NOTHING;
}

function costCells(target: BenchTarget | undefined, name: BenchClass): readonly string[] {
  const found = target?.classes.find((one) => one.class === name);
  if (found === undefined) return Array.from({ length: 6 }, () => NOTHING);
  return [
    differenceText(found, "p50"),
    differenceText(found, "p90"),
    ...(["statements", "commits", "wal-bytes", "redis-commands"] as const).map((cost) => costText(found, cost)),
  ];
}

function storageCells({ keptIn }: Approach, target: BenchTarget | undefined): readonly string[] {
  const { sizes = [], projections = [] } = target?.storage ?? {};
  const size = sizes.find(({ answer }) => answer === "small");
  const all = projections.find(({ answer }) => answer === "small");
  return [
    size === undefined ? NOTHING : bytesText(size.row + size.toast + size.index),
    all === undefined ? NOTHING : bytesText(all.plateauBytes),
    keptIn,
  ];
}
