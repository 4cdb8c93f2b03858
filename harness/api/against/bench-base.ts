/** Starts the merge base beside the branch, for `bench --against`. */
import { join } from "node:path";
import type { Against, BaseOutcome } from "../../load/bench/against/against.ts";
import type { GrowthLimits } from "../../load/bench/against/growth-limit.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { Target } from "../../model/target/target.ts";
import { startedForLoad } from "../load/load-target.ts";
import type { TargetPart } from "../target/target-parts.ts";
import { BaseService, whyNotStarted } from "./base-service.ts";

interface Options {
  readonly ref: string;
  readonly limits: GrowthLimits;
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly progress: Progress;
}

export class BenchBase implements Against, AsyncDisposable {
  readonly ref: string;
  readonly commit: string;
  readonly limits: GrowthLimits;
  readonly #service: BaseService;
  readonly #branch: Target;
  readonly #name: string;
  readonly #options: Pick<Options, "signal" | "directory">;
  #gap: string | null = null;

  /** Throws a `usage` failure if Git cannot find the merge base. */
  constructor(part: TargetPart, { ref, limits, directory, signal, progress }: Options) {
    this.#branch = part.target;
    this.#name = `${part.target.file.name}-base`;
    this.#options = { signal, directory: join(directory, this.#name) };
    const onStep = (step: string): void => progress.step(`base: ${step}`);
    this.#service = new BaseService(part, ref, { logs: join(directory, this.#name, "build"), signal, onStep });
    this.ref = ref;
    this.commit = this.#service.commit;
    this.limits = limits;
  }

  openBranch<Opened>(open: () => Promise<Opened>): Promise<Opened> {
    return this.#service.withSameHooks(open);
  }

  async openBase<Opened extends AsyncDisposable>(open: (target: Target) => Promise<Opened | null>) {
    let opened: Opened | null = null;
    const close = async (): Promise<void> => {
      await opened?.[Symbol.asyncDispose]();
      opened = null;
    };
    try {
      return await this.#service.run(async (base) => {
        await close();
        const target = base.file.journeys ? startedForLoad(base) : base;
        opened = await open({ ...target, file: { ...target.file, name: this.#name } });
        return opened;
      });
    } catch (error) {
      await close();
      this.#options.signal.throwIfAborted();
      this.#gap = whyNotStarted(error, this.#branch, this.#options);
      return null;
    }
  }

  outcome(): BaseOutcome {
    try {
      if (this.#gap === null) this.#service.prove();
    } catch (error) {
      this.#gap = whyNotStarted(error, this.#branch, this.#options);
    }
    return { gap: this.#gap, notes: this.#service.notes };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#service[Symbol.asyncDispose]();
  }
}
