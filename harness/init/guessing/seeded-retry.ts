/**
 * Retries the operations that the service refused, after adding a `start.seed` command that creates the rows that they
 * refer to.
 */
import { asFailure, Failure, isUnauthorized, withGuess } from "../../core/fail.ts";
import type { Candidate } from "../../http/samples/sample.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { type Findings, type Trial, tryAtService, withStart } from "../operations/trial.ts";
import { saysNoData } from "../proposal/draft.ts";
import { isOn } from "../proposal/proposal.ts";
import { hasLimits, type Seed, seedFor } from "./seed.ts";

const SEEDED =
  "start.seed creates the rows that the requests name, because the service refused them without these rows";
const TOPPED_UP = "start.seed tops up the sample data, because a run sends hundreds of requests";
const CORRECT_THE_ROWS = "the rows that init proposes in `start.seed` are not enough: correct them, or the body";

/**
 * Carries the seeded `trial`, so that the draft keeps its rows. Correcting them is easier than writing them from
 * scratch.
 */
export class SeededFailure extends Failure {
  readonly trial: Trial;

  constructor(cause: Failure, trial: Trial) {
    const advised = lacksData(cause) ? withGuess(cause, `: ${CORRECT_THE_ROWS}`) : cause;
    super(cause.code, advised.wording, { cause: advised });
    this.trial = trial;
  }
}

export async function tryWithSeed(trial: Trial): Promise<Findings> {
  const { place, own } = trial.given;
  const isFree = valueIn(own, ["start", "seed"]) === undefined && valueIn(place, ["start", "compose"]) === undefined;
  if (!("start" in place) || !isFree) return tryAtService(trial);
  let topUp = null as Seed | null;
  const outcome = await tryWithRows({
    ...trial,
    async onStarted({ database, on }) {
      topUp = hasLimits(trial.files) ? await seedFor([], database, on).catch(noSeed) : null;
      if (topUp !== null) throw new Failure("not-ready", "the sample data has too few funds");
    },
  });
  if (topUp === null) return accepted(outcome);
  const installed = { ...trial, isInstalled: true };
  const funded = await tryWithRows(withSeed(installed, topUp));
  // The seed can fail because the database client is missing, or because a constraint forbids the change.
  const isRefused = funded instanceof Failure && funded.step === "seed";
  if (!isRefused) return withNote(accepted(funded), TOPPED_UP);
  return withClientNote(accepted(await tryWithRows(installed)), funded, "top up the sample data for a run");
}

async function tryWithRows(trial: Trial): Promise<Findings | Failure> {
  let seed = null as Seed | null;
  const first = await tryAtService({
    ...trial,
    async onRefused(refused, { database, on }) {
      seed = await seedFor(refused, database, on).catch(noSeed);
    },
  }).catch(asFailure);
  if (seed === null) return first;
  process.stderr.write("the service refused a request, so init tries again with the rows that it names\n");
  const seeded = withSeed(trial, seed);
  const second = await tryAtService({ ...seeded, isInstalled: true, onStarted: undefined }).catch(asFailure);
  const countOf = (one: Findings | Failure): number =>
    one instanceof Failure ? -1 : one.proposal.operations.length + one.proposal.keyless.filter(isOn).length;
  if (!(second instanceof Failure)) return countOf(second) > countOf(first) ? withNote(second, SEEDED) : first;
  if (!(first instanceof Failure)) return withClientNote(first, second, "create the rows that other requests name");
  const isNoUse = first.message === second.message && !lacksData(first);
  return isNoUse ? first : new SeededFailure(second, seeded);
}

function lacksData(failure: Failure): boolean {
  return failure.refusal?.of === "first" && !isUnauthorized(failure) && saysNoData(failure.refusal.shown);
}

/** If a table cannot be read, no seed is proposed, and the trial keeps its original result. */
function noSeed(error: unknown): null {
  if (error instanceof Failure) return null;
  throw error;
}

function withNote(found: Findings, note: string): Findings {
  return { ...found, proposal: { ...found.proposal, notes: [note, ...found.proposal.notes] } };
}

/** If the seed failed because its SQL client is missing, tells the user to install it and try again. */
function withClientNote(found: Findings, { log = "" }: Failure, aim: string): Findings {
  const [, client] = /\b(python3): (?:command )?not found/.exec(log) ?? [];
  return client ? withNote(found, `init found no ${client} to ${aim}: install it, and run init again`) : found;
}

function accepted(outcome: Findings | Failure): Findings {
  if (outcome instanceof Failure) throw outcome;
  return outcome;
}

function withSeed(trial: Trial, { command, samples }: Seed): Trial {
  const earlier = String(valueIn(trial.given.place, ["start", "seed"]) ?? "");
  // Join with a line break after a here-document, because its end marker must be alone on its line.
  const seed = [earlier, command].filter(Boolean).join(earlier.endsWith("\nSQL") ? "\n" : " &&\n");
  const changed = (one: Candidate): Candidate => {
    const sample = samples.get(one.line);
    return sample === undefined ? one : { ...one, samples: [sample, ...one.samples] };
  };
  const [first, ...others] = trial.candidates;
  return { ...trial, given: withStart(trial.given, { seed }), candidates: [changed(first), ...others.map(changed)] };
}
