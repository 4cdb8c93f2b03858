/**
 * Converts a shipped target into a journey. Two users send its first operation once with each credential, always with a
 * new key.
 */
import { randomUUID } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { parse } from "yaml";
import { filledIn } from "../../core/placeholder.ts";
import type { SavedStep } from "../../model/target/journeys.ts";
import type { TargetFile } from "../../model/target/target.ts";

/** The status that the shipped targets return for their `compensated` request. */
const SOLD_OUT = 409;
const KEPT = ["name", "processor", "dependencies", "contract", "work", "patienceMs", "tables", "limits"] as const;

/**
 * Resolves to the new target file, or to undefined if the target uses no key or tests a `related` group. With
 * `needsCall`, it prefers an operation that calls the processor, and then one that has a `setup`.
 */
export async function writeJourneyOf(
  path: string,
  folder: string,
  needsCall = false,
  hasContract = true,
): Promise<string | undefined> {
  const file = parse(await readFile(path, "utf8"), { merge: true }) as TargetFile;
  const all = Object.values(file.operations ?? {});
  const operation =
    all.find(({ downstream }) => needsCall && downstream) ?? all.find(({ setup }) => needsCall && setup) ?? all[0];
  if (operation === undefined || operation.once || operation.scheduled || operation.command || file.related)
    return undefined;
  const users = Object.values(file.callers ?? {})
    .slice(0, 2)
    .flatMap((user) => [user, ...(user.also ?? [])]);
  const steps = (users.length > 0 ? users : [{ headers: {} }]).flatMap(({ headers }, user): SavedStep[] => {
    const sent = (request: object): SavedStep["request"] => {
      const own = JSON.parse(filledIn(JSON.stringify(request), { operation: `order-of-user-${user}` }));
      return { ...own, headers: { ...own.headers, ...headers, "idempotency-key": randomUUID() } };
    };
    const setup = Object.entries(operation.setup ?? {}).map(([name, { request, value }]) => ({
      request: sent(request ?? {}),
      ...(value && { take: { [name]: { value } } }),
    }));
    const { request, large, compensated } = operation;
    const main = { request: sent({ ...request, headers: { ...request.headers, ...large?.headers } }) };
    const failing = compensated && {
      request: sent({ ...request, body: { ...Object(request.body), ...compensated } }),
      status: SOLD_OUT,
    };
    return [...setup, main, ...(failing ? [failing] : [])];
  });
  const start = file.start ?? { directory: "." };
  const target = {
    ...Object.fromEntries(KEPT.filter((key) => hasContract || key !== "contract").map((key) => [key, file[key]])),
    start: { ...start, directory: resolve(dirname(path), start.directory ?? ".") },
    ...(file.http2 && { http2: file.http2 }),
    journeys: { smoke: { file: "smoke.journey.yaml" } },
  };
  await writeFile(join(folder, "smoke.journey.yaml"), JSON.stringify({ steps }, null, 2));
  await writeFile(join(folder, "target.yaml"), JSON.stringify(target, null, 2));
  return join(folder, "target.yaml");
}
