/** Writes target files for tests. They describe a small order API. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { isMap } from "../../core/json.ts";

const SERVER = join(import.meta.dirname, "misbehaving-server.js");

/** The command that starts misbehaving-server.ts. `exec` lets it replace the shell, so that it is a single process. */
export function misbehaving(behaviour: string, after: number | "start" = 0): string {
  return `exec ${process.execPath} ${SERVER} ${behaviour} ${after}`;
}

const START = { command: misbehaving("none"), env: { PORT: "${port}" }, replicas: 1, ready: "GET /health" };

/** Writes target.yaml and returns the folder. `start` is merged into its default. Other keys replace their defaults. */
export async function writeTargetFolder(
  folder: string,
  { start = {}, ...others }: { readonly start?: object } & Readonly<Record<string, unknown>>,
): Promise<string> {
  const request = { method: "POST", path: "/orders", body: { amount: 1, reference: "${operation}" } };
  const file = {
    name: "tested",
    // Without a sandbox, a test can read the files that its commands write.
    start: { ...START, sandbox: false, ...start },
    callers: { alice: { headers: { authorization: "Bearer alice-token" } } },
    operations: { create: { request, success: [201], outcome: ["/amount"] } },
    effects: { http: "GET /ledger", rows: "/rows", columns: { operation: "/operation" } },
    ...others,
  };
  await mkdir(folder, { recursive: true });
  // JSON is valid YAML.
  await writeFile(join(folder, "target.yaml"), JSON.stringify(withStrict(file), null, 2));
  return folder;
}

/** The test services keep every promise about their keys. Journeys, groups, and deliveries need no contract. */
function withStrict(file: Readonly<Record<string, unknown>>): object {
  const { operations, journeys, related, contract = {} } = file;
  const isKeyed = (one: unknown): boolean => isMap(one) && !one["once"] && !one["scheduled"];
  const hasKeys = isMap(operations) && Object.values(operations).some(isKeyed) && !journeys && !related;
  // A test that wants no contract writes `contract: undefined`.
  const isWanted = "contract" in file ? file["contract"] !== undefined : hasKeys;
  return isWanted && isMap(operations) && isMap(contract)
    ? { ...file, contract: { extends: "strict", ...contract } }
    : file;
}
