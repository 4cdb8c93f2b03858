/** Converts a shipped target into a journey: the plain requests that a user's test would send, each with a new key. */
import { randomUUID } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { parse } from "yaml";
import { filledIn } from "../../core/placeholder.ts";
import type { SavedStep } from "../../model/target/journeys.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { stripeSteps } from "./zoo-stripe-steps.ts";

type Operation = NonNullable<TargetFile["operations"]>[string];
type Headers = Readonly<Record<string, string>> | undefined;

/** The status that the shipped targets return for their `compensated` request. */
const SOLD_OUT = 409;
const KEPT = [
  ...["name", "processor", "dependencies", "contract", "work", "patienceMs"],
  ...["tables", "limits", "rules"],
] as readonly (keyof TargetFile)[];

/**
 * Resolves to the new target file. With `needsCall`, it prefers an operation that calls the processor, and then one
 * that has a `setup`. `edit` changes the target before the conversion.
 */
export async function writeJourneyOf(
  path: string,
  folder: string,
  needsCall = false,
  edit = (file: TargetFile) => file,
): Promise<string> {
  const file = edit(parse(await readFile(path, "utf8"), { merge: true }) as TargetFile);
  const [first = ""] = file.dependencies?.["stripe"]?.webhook ? Object.keys(file.operations ?? {}) : [];
  const steps = stripeSteps(first) ?? [...requestSteps(file, needsCall), ...webhookSteps(file)];
  const start = file.start ?? { directory: "." };
  const target = {
    ...Object.fromEntries(KEPT.map((key) => [key, file[key]])),
    start: { ...start, directory: resolve(dirname(path), start.directory ?? ".") },
    journeys: { smoke: { file: "smoke.journey.yaml" } },
  };
  await writeFile(join(folder, "smoke.journey.yaml"), JSON.stringify({ steps }, null, 2));
  await writeFile(join(folder, "target.yaml"), JSON.stringify(target, null, 2));
  return join(folder, "target.yaml");
}

/** Two users send one operation once with each credential, each after its own setup. */
function requestSteps(file: TargetFile, needsCall: boolean): SavedStep[] {
  const all = Object.values(file.operations ?? {});
  const operation =
    all.find(({ downstream }) => needsCall && downstream) ?? all.find(({ setup }) => needsCall && setup) ?? all[0];
  if (operation === undefined) return [];
  const users = Object.values(file.callers ?? {})
    .slice(0, 2)
    .flatMap((user) => [user, ...(user.also ?? [])]);
  const setup = operation.setup ?? Object.values(file.related ?? {})[0]?.setup;
  const hasKey = !(operation.once || operation.scheduled || file.related);
  const credentials = users.length > 0 ? users.map(({ headers }) => headers) : [{}, {}];
  return credentials.flatMap((headers, user) => stepsOfUser({ ...operation, setup }, headers, user, hasKey));
}

function stepsOfUser(operation: Operation, headers: Headers, user: number, hasKey: boolean): SavedStep[] {
  const sent = (request: object): SavedStep["request"] => {
    const own = filled(request, { operation: `order-of-user-${user}` });
    return { ...own, headers: { ...own.headers, ...headers, ...(hasKey && { "idempotency-key": randomUUID() }) } };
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
}

/** A provider sends three messages to each webhook. */
function webhookSteps({ deliveries = {} }: TargetFile): SavedStep[] {
  return Object.entries(deliveries).flatMap(([name, { webhook, body, sign }]) =>
    [0, 1, 2].map((turn) => {
      const [method, path] = String(webhook).split(" ");
      const values = { operation: `${name}-${turn}`, message: `evt_${randomUUID()}` };
      return { request: filled({ method, path, body }, values), ...(sign && { sign }) };
    }),
  );
}

function filled(request: object, values: Readonly<Record<string, string>>): SavedStep["request"] {
  return JSON.parse(filledIn(JSON.stringify(request), values));
}
