/**
 * Has Idemproof retry a request for each form of response. Each form gets a run of its own, so that a library that
 * breaks on one form is still judged on the others.
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readHistory } from "../../history/read-history.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { isSuccess } from "../../model/run/responses.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { idemproof } from "../testing/command.ts";
import type { Library } from "./library.ts";
import { isInProgress } from "./plain/order.ts";
import { type Service, startService } from "./plain/service.ts";
import { type Played, type Sighting, sightingsIn, symptomOf } from "./sightings.ts";
import { FORM_IDS, type Form, REPLAYED_HEADERS, SYMPTOM_IDS, type Symptom } from "./vocabulary.ts";

/** The argument of `libraries:confirm` that makes these runs. */
export const FORM_RUNS = "form-runs";

export interface FormResults {
  readonly sightings: readonly Sighting[];
  readonly played: readonly Played[];
}

const SCENARIO = "retry-after-answer";

export async function formResults(library: Library): Promise<FormResults> {
  if (library.isReceiver) return { sightings: [], played: [] };
  await using reaper = new Reaper();
  const service = await startService(library, reaper);
  const [sightings, played]: [Sighting[], Played[]] = [[], []];
  for (const form of FORM_IDS) {
    const judgement = await judgementOf(service, form, await reaper.makeDirectory("idemproof-form-"));
    const place = { situation: "form", form } as const;
    const all = sightingsIn(judgement, (violation) => symptomOf(violation) ?? differenceIn(judgement, violation));
    // A second execution also has another body and other headers, so only the worst symptom counts.
    const worst = SYMPTOM_IDS.find((symptom) => all.some((one) => one.symptom === symptom));
    sightings.push(...all.filter(({ symptom }) => symptom === worst).map((one) => ({ ...one, ...place })));
    const isDecided = judgement.result !== "inconclusive";
    played.push({ ...place, scenario: SCENARIO, attempts: judgement.history.attempts, isDecided });
  }
  return { sightings, played };
}

/** The judge finds no harm in a retry that only gets another response. In this column, that difference is the subject. */
function differenceIn({ history }: Judgement, { kind, actual, key }: Violation): Symptom | null {
  if (kind === "other-header" || kind === "missing-header") return "other headers";
  if (kind !== "other-response" && kind !== "other-status" && kind !== "other-body") return null;
  const status = Number(/^\d{3}\b/.exec(actual));
  // A busy lock may turn some retries away for a moment. A key is stuck only if no retry got the response.
  const successes = history.scenarios.flatMap((one) =>
    one.attempts.filter((sent) => sent.attempt.key === key && isSuccess(one, sent)),
  );
  if (isInProgress({ status })) return successes.length > 1 ? null : "stuck";
  return status >= 500 ? "keeps failing" : status >= 400 ? "refused" : "wrong response";
}

async function judgementOf(service: Service, form: Form, directory: string): Promise<Judgement> {
  const path = join(directory, "target.json");
  await writeFile(path, JSON.stringify(targetFor(service, form)));
  const choice = ["--only", SCENARIO, "--quick", "--no-minimise", "--seed", "1"];
  await idemproof(["run", path, ...choice, "--report-dir", directory]);
  return judge(await readHistory(join(directory, "history.ndjson")), invariants);
}

function targetFor({ library, urls, databaseUrl }: Service, form: Form): object {
  const { file, contract } = library.target;
  const body = { amount: 1999, currency: "usd", item: "book", reference: "${operation}" };
  return {
    name: `${library.id}-${form}`,
    urls,
    callers: { alice: { headers: { authorization: "Bearer alice-token" } } },
    operations: {
      [form]: { request: { method: "POST", path: `/orders/${form}`, body }, success: [form === "empty" ? 204 : 201] },
    },
    contract: { ...file.contract, replay: { ...contract.replay, headers: REPLAYED_HEADERS } },
    patienceMs: 5000,
    effects: { sql: "select id, reference as operation from ledger", on: databaseUrl },
  };
}
