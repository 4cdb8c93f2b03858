/**
 * Checks whether a library follows the IETF draft, with `idemproof run --url --contract ietf-07` against its server.
 */
import { join } from "node:path";
import { readHistory } from "../../history/read-history.ts";
import { foundIn } from "../../model/judging/found.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { idemproof } from "../testing/command.ts";
import type { Library } from "./library.ts";
import { startService } from "./plain/service.ts";

export const DRAFT = "ietf-07";

export interface DraftResult {
  /** `partly` means that the library violates only a SHOULD rule or the syntax of the key. */
  readonly answer: "yes" | "partly" | "no" | "undecided" | "does not apply";
  readonly deviations: readonly string[];
  /** The number of attempts, by scenario. */
  readonly played: Readonly<Record<string, number>>;
}

const BODY = { amount: 1999, currency: "usd", item: "book", reference: "${operation}" };
/** The handler works this long, so that duplicates find it in flight even if a library delays them briefly. */
const WORK_MS = 250;

export async function draftResult(library: Library): Promise<DraftResult> {
  if (library.isReceiver) return { answer: "does not apply", deviations: [], played: {} };
  await using reaper = new Reaper();
  const { urls } = await startService(library, reaper);
  const directory = await reaper.makeDirectory("idemproof-draft-");
  await idemproof([
    ...["run", ...urls.flatMap((url) => ["--url", url]), "--contract", DRAFT, "--responses-only"],
    ...["--request", "POST /orders", "--body", JSON.stringify(BODY), "--outcome", "/amount"],
    ...["--header", "authorization: Bearer alice-token", "--header", `lab-work-ms: ${WORK_MS}`],
    ...["--only", scenariosFor(library).join(), "--quick", "--no-minimise", "--seed", "1", "--report-dir", directory],
  ]);
  const judgement = judge(await readHistory(join(directory, "history.ndjson")), invariants);
  // Keep one violation per invariant as an example.
  const found = [...new Map(foundIn(judgement).map((one) => [one.invariant, one])).values()];
  const deviations = [
    ...keyDeviations(library, judgement.history.run?.contract.key.placement),
    ...found.map(({ invariant, violation: { message, expected } }) => `${invariant}: ${message}; expected ${expected}`),
  ];
  const played = judgement.history.scenarios.filter(({ attemptCount }) => attemptCount > 0);
  const passed = deviations.length > 0 ? "partly" : "yes";
  return {
    answer: judgement.result === "pass" ? passed : judgement.result === "fail" ? "no" : "undecided",
    deviations: [...deviations, ...judgement.reasons],
    played: Object.fromEntries(played.map(({ scenario, attemptCount }) => [scenario.id, attemptCount])),
  };
}

/** Tests a missing key only if the service requires a key, because only then does the draft ask for a 400. */
function scenariosFor({ target }: Library): readonly string[] {
  const always = ["retry-after-answer", "duplicates-at-once", "other-payload-after-completion"];
  return target.contract.key.missing === "executes" ? always : [...always, "missing-key"];
}

function keyDeviations({ target }: Library, sent: object | undefined): readonly string[] {
  const { placement } = target.contract.key;
  if ("header" in placement && placement.header.toLowerCase() !== "idempotency-key")
    return [`as set up here, it reads the header ${placement.header}, and ignores Idempotency-Key`];
  const isQuoted = sent === undefined || ("quoted" in sent && sent.quoted === true);
  return isQuoted ? [] : ["it refuses a key in quotes, so the run sent bare keys"];
}
