/** Watches the tables of one environment. A stream that fails never ends the run: its reading says what went wrong. */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../core/fail.ts";
import { baseNameOf, type TableReading, type TableRules, type Trait } from "../../model/run/writes.ts";
import { redacted } from "../../model/target/secrets.ts";
import { EFFECT_WITHIN_MS } from "../../probes/ground-truth.ts";
import type { Lateness, TableProbe } from "../../probes/tables/table-probe.ts";
import type { StageParts } from "../stage-parts.ts";

/** A handler whose client has hung up gets this long for its last statements. */
const QUIET_MS = 250;
/** Limits for writes that come after the response: for the pause between two, and for all. */
const QUIET_MS_MAX = 6_000;
const QUIET_WITHIN_MS = 15_000;

interface Parts {
  readonly stage: StageParts;
  /** Null: no database of this environment has a stream. */
  readonly probe: TableProbe | null;
  readonly rules: TableRules;
  readonly omitted: () => readonly string[];
  /** The watch of the environment that has the samples. Null: it is this one. */
  readonly first: TableWatch | null;
}

export class TableWatch {
  readonly #parts: Parts;
  #failure: string | null = null;
  #lateness: Promise<Lateness | undefined> | null = null;
  #isQuiet = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.stage.setups.onFinished((setups) => this.#use((probe) => probe.noteSetups(setups)));
  }

  noteSample(sample: Parameters<TableProbe["noteSample"]>[0]): Promise<void> {
    return this.#use((probe) => probe.noteSample(sample));
  }

  /** The tables that look like those of this operation's effect, without their schemas. They only help to place faults. */
  async effectTablesOf(endpoint: string): Promise<readonly string[]> {
    const { first } = this.#parts;
    if (first !== null) return first.effectTablesOf(endpoint);
    const { samples } = await this.read();
    const [retried = [], once = []] = ["retried", "once"].map(
      (kind) => samples.find((sample) => sample.endpoint === endpoint && sample.kind === kind)?.writes,
    );
    return once.flatMap(({ table, kind, traits, net }) => {
      const has = (trait: Trait): boolean => traits.includes(trait);
      const isPerAttempt = retried.some((one) => one.table === table && one.kind === kind && one.net > net);
      const isResult = has("in-response") || (has("marker") && !has("key") && !has("key-columns") && !isPerAttempt);
      return kind === "rows" && isResult && !has("request") ? baseNameOf(table) : [];
    });
  }

  /** Waits until the writes that come after a response have stopped. */
  async settle(): Promise<void> {
    const { stage, first } = this.#parts;
    await this.#use(async (probe) => {
      const from = performance.now();
      const [late] = await Promise.all([(first ?? this).#learnLateness(), first && probe.collect()]);
      // Without a query, nothing else waits for an effect that a worker writes.
      const leastMs = late?.tables.size && !stage.target.file.effects ? EFFECT_WITHIN_MS : QUIET_MS;
      const quietMs = Math.min(Math.max(leastMs, 1.5 * (late?.ms ?? 0)), QUIET_MS_MAX);
      let writtenAt = from;
      do {
        await sleep(Math.max(0, writtenAt + quietMs - performance.now()), undefined, { signal: stage.signal });
        this.#isQuiet = ![...(await probe.collect())].some((table) => late?.tables.has(table));
        writtenAt = performance.now();
      } while (!this.#isQuiet && writtenAt < from + QUIET_WITHIN_MS);
    });
  }

  async read(): Promise<TableReading> {
    const { stage, rules, omitted } = this.#parts;
    const clean = (text: string): string => redacted(text, stage.secrets);
    const found = await this.#use(async (probe) => {
      await probe.collect();
      return probe.reading((text) => clean(text) === text);
    });
    const failure =
      this.#failure === null ? [] : [`the change stream was lost, so no table was judged: ${this.#failure}`];
    const sentences = [...omitted(), ...failure].map(clean);
    return { written: null, samples: [], ...found, quiet: this.#isQuiet, omitted: sentences, rules };
  }

  #learnLateness(): Promise<Lateness | undefined> {
    this.#lateness ??= this.#use(async (probe) => {
      await probe.collect();
      return probe.lateness();
    });
    return this.#lateness;
  }

  /** Undefined: there is no stream, or it has failed. */
  async #use<Value>(work: (probe: TableProbe) => Promise<Value>): Promise<Value | undefined> {
    const { probe, stage } = this.#parts;
    if (probe === null || this.#failure !== null) return undefined;
    try {
      return await work(probe);
    } catch (error) {
      stage.signal.throwIfAborted();
      this.#failure = messageOf(error);
      return undefined;
    }
  }
}
