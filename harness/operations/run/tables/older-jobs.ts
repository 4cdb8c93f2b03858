/**
 * Detects distorted samples. A worker may process earlier jobs in one batch with a sample's job, so the sample seems to
 * write more.
 */
import { type Sample, type SampleWrite, writeOf } from "../../../model/run/writes.ts";

/**
 * True if only some samples changed older rows of a table that they insert into, in a transaction of their own work.
 */
export function includeOlderJobs(samples: readonly Sample[]): boolean {
  const plain = samples.filter(({ kind }) => kind === "once" || kind === "retried");
  return plain.some(({ endpoint, writes }) =>
    writes.some(
      (write) =>
        isOlderJob(write, writes) &&
        plain.some((other) => other.endpoint === endpoint && !writeOf(write, other.writes)),
    ),
  );
}

function isOlderJob({ table, traits, transactions = [] }: SampleWrite, all: readonly SampleWrite[]): boolean {
  const own = all.filter((one) => one.traits.includes("named"));
  const isBeside = (one: SampleWrite): boolean => transactions.some((number) => one.transactions?.includes(number));
  const job = own.find((one) => one.table === table && one.kind === "rows");
  return !traits.includes("named") && job !== undefined && !isBeside(job) && own.some(isBeside);
}
