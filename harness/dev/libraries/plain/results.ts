/** Runs the experiments on one library. */
import { Reaper } from "../../../service/process/reaper.ts";
import type { Library } from "../library.ts";
import type { Form, Situation } from "../vocabulary.ts";
import { EXPERIMENTS, type Seen } from "./experiments.ts";
import { Ledger } from "./ledger.ts";
import { startService } from "./service.ts";

export interface PlainResult extends Seen {
  readonly situation: Situation;
  readonly form?: Form | undefined;
  readonly title: string;
  readonly onlyConfirms: boolean;
}

/** Runs the experiments for the situation `only`, or all experiments if `only` is omitted. */
export async function plainResults(library: Library, only?: Situation): Promise<readonly PlainResult[]> {
  await using reaper = new Reaper();
  const service = await startService(library, reaper);
  await using ledger = await Ledger.open(service.databaseUrl);
  const results: PlainResult[] = [];
  for (const { situation, form, title, needs, run, onlyConfirms = false } of EXPERIMENTS)
    if ((only ?? situation) === situation && (needs?.(library) ?? true))
      results.push({ situation, form, title, onlyConfirms, ...(await run(service, ledger)) });
  return results;
}
