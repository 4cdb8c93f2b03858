/** Proposes a target file, either by trying requests against the service or from an OpenAPI document alone. */

import { counted } from "../../core/counted.ts";
import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { placeInWords, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { type Candidate, ranked } from "../../http/samples/sample.ts";
import { oneLine } from "../../http/shown-response.ts";
import { withoutKey } from "../../operations/detect/given-request.ts";
import { withEffectsSeen } from "../../operations/detect/promises/duplicates.ts";
import type { Observation } from "../../operations/detect/promises/observation.ts";
import { contractFrom } from "../../operations/detect/promises/observe.ts";
import { chosenKeyless } from "../keyless/chosen.ts";
import { linked } from "../keyless/further.ts";
import { makersAmong } from "../keyless/makers.ts";
import { isDeclaredKeyless, tryKeyless } from "../keyless/try-keyless.ts";
import { otherValues } from "./fields.ts";
import { groundTruthOf, withoutGroundTruth } from "./ground-truth.ts";
import { issuesKey, withIssuedKeys } from "./issued-key.ts";
import { keyPlacesFor } from "./key-places.ts";
import { leftOutNote, leftOutOf, NoKeySeen, NoneAccepted, withLine } from "./left-out.ts";
import { isOn, type KeylessOperation, type LeftOut, type Proposal, type ProposedOperation } from "./proposal.ts";
import { spotsIn } from "./spots.ts";
import type { Explored, TriedOperation } from "./tried-operation.ts";
import { tryOperation } from "./try-operation.ts";
import { refusedRepeatNotes, withoutKeyPromises } from "./without-keys.ts";

/** All candidates have their key in the same place. */
export type Candidates = readonly [Candidate, ...Candidate[]];

const NO_DATABASE = "no database was looked at. For a running service, --database <url> lets a run count the effects";
const ISSUES_KEY =
  "it issues the key of another operation, so it is only a step of `setup`. Its retries are not tested";
const GUESSED_PLACE = "a guess: the service was not seen to read a key here";
const GUESSED_FIELD = "a guess: no place was seen to stop a retry, and this field seems to name one request";

/**
 * The proposal has no operations if none is worth testing. Throws if none works. `on` is the database's name in the
 * file.
 */
export async function triedProposal(explored: Explored, candidates: Candidates, on: string): Promise<Proposal> {
  const seen: TriedOperation[] = [];
  const notes: string[] = [];
  const failures: LeftOut[] = [];
  const withoutNeed: LeftOut[] = [];
  // Operations without a key are tried first. The others create many items, and a scheduled run may process only some
  // of them.
  const unkeyed: KeylessOperation[] = [];
  const rest: Candidate[] = [];
  const marked = withIssuedKeys(candidates);
  const further = marked.filter(({ isFurther }, index) => isFurther && index > 0);
  for (const candidate of marked.filter((one) => !further.includes(one))) {
    const found = await keylessOrNull(explored, candidate);
    if (found !== null) unkeyed.push(found);
    if (found === null && issuesKey(candidate, marked)) failures.push({ line: candidate.line, why: ISSUES_KEY });
    else if (found === null || !isOn(found)) rest.push(candidate);
  }
  const tryWithKey = async (candidate: Candidate): Promise<void> => {
    try {
      const found = await tryOperation(explored, candidate, seen[0]);
      const needless = typeof found === "string" ? found : found.needless;
      if (needless !== null) notes.push(`${candidate.line} needs no key: ${needless}`);
      if (typeof found === "string") {
        withoutNeed.push({ line: candidate.line, why: `needs no key: ${found}` });
        return;
      }
      if (found.isKeyGuessed || (found.isKeyRead === false && found.sample.ownSetup === undefined))
        notes.push(unreadKeyNote(candidate, found, seen.length === 0));
      seen.push(found);
    } catch (error) {
      if (!(error instanceof Failure) || error.code === "target-lost") throw error;
      const mayLackData = error.refusal?.of === "first" && ![401, 403, 302, 303].includes(error.refusal.status);
      if (!candidate.isFurther && mayLackData) explored.onRefused?.(candidate);
      // A failure of the user's own operation is fatal. It stays in the file, and would stop every run.
      if (candidate.own !== undefined) throw withLine(candidate.line, error);
      failures.push({ line: candidate.line, why: error.message, cause: error });
    }
  };
  for (const candidate of rest) await tryWithKey(candidate);
  // If a recording shows no idempotency key at all, test its most likely writing request as if the user had named it.
  const ignoresKeys =
    ({ line }: Candidate) =>
    (one: LeftOut) =>
      one.line === line && one.cause instanceof NoKeySeen;
  const recorded = rest.find((one) => one.hasWorked && failures.some(ignoresKeys(one)));
  if (recorded && seen.length + unkeyed.length === 0 && rest.every(({ isKeyAssumed }) => isKeyAssumed)) {
    failures.splice(failures.findIndex(ignoresKeys(recorded)), 1);
    await tryWithKey({ ...recorded, isGuess: false });
  }
  const firstFailures = failures.length;
  for (const plain of firstFailures === 0 ? further : []) {
    const candidate = linked(plain, makersAmong(marked.slice(0, marked.indexOf(plain)), seen));
    const found = await keylessOrNull(explored, candidate);
    if (found !== null) unkeyed.push(found);
    if (found !== null && isOn(found)) continue;
    rest.push(candidate);
    await tryWithKey(candidate);
  }
  // Failures of additional requests never stop `init`.
  const ofFurther = failures.splice(firstFailures);
  // A key in a request or an OpenAPI document counts as a promise, even if the service ignores it.
  const hasNoKey =
    !seen.some(({ isKeyRead }) => isKeyRead) &&
    rest.every(({ line, isKeyAssumed }) => isKeyAssumed || !seen.some((one) => one.line === line));
  const tried = hasNoKey ? seen.map(withoutKeyPromises) : seen;
  if (hasNoKey) notes.push(...seen.flatMap(refusedRepeatNotes));
  const { keyless, obstacles, ...chosen } = chosenKeyless(
    unkeyed,
    marked,
    tried.map(({ line }) => line),
    failures,
  );
  const isKeyless = (one: LeftOut): boolean => keyless.some(({ line }) => line === one.line);
  const problems = [...chosen.problems, ...ofFurther.filter((one) => !isKeyless(one))];
  const [problem, ...more] = obstacles;
  if (problem !== undefined) {
    const others = more.length === 0 ? "" : ` (${counted(more.length, "other operation")} failed too)`;
    const { line, why, cause } = problem;
    const wording = (guess: string) => oneLine(`${line}: ${cause?.wording(guess) ?? why}${others}`);
    throw new NoneAccepted(wording, [...problems, ...withoutNeed], { cause });
  }
  const { kept, ...groundTruth } =
    explored.database === null || explored.given.own?.["effects"] !== undefined
      ? { ...withoutGroundTruth(NO_DATABASE), kept: tried }
      : await groundTruthOf(tried, explored.database, on);
  for (const { line } of tried.filter((one) => !kept.includes(one))) {
    const why = `its effects cannot be read with those of the others. Give it a file of its own with --request ${shellWord(line)}`;
    problems.push({ line, why });
  }
  const seesEffects = explored.given.own?.["effects"] !== undefined || groundTruth.effects?.isOff !== true;
  const observationsOf = ({ observations, lines }: TriedOperation): readonly Observation[] =>
    seesEffects || lines["downstream"] ? observations.map(withEffectsSeen) : observations;
  const findings = tried.flatMap((operation) => {
    const { line, findings: own, isKeyRead } = operation;
    // Omits fingerprint findings if the service ignores the key, because it then cannot detect a reused key.
    const harms = observationsOf(operation).filter(
      ({ actual, promise }) => actual !== undefined && (isKeyRead !== false || promise !== "fingerprint"),
    );
    return [
      ...own.map((seen) => ({ line, text: `${line}: ${seen}` })),
      ...harms.map(({ seen, race }) => ({ line, text: `${line}: ${seen}`, isRace: race !== undefined })),
    ];
  });
  // A run finds the databases that it starts, and the databases of its queries.
  const isFound =
    ("start" in explored.given.place && /^[\w.-]+$/.test(on)) || (groundTruth.effects && !groundTruth.effects.isOff);
  return {
    key: keyLine(tried, candidates, hasNoKey),
    // Operations that read their key come first, because many scenarios use only the first operation.
    operations: ranked(kept, ({ isKeyRead }) => Number(isKeyRead === false)),
    keyless,
    leftOut: leftOutOf(
      candidates.filter(({ line }) => ![...kept, ...keyless].some((one) => one.line === line)),
      [...problems, ...withoutNeed],
      "it was not seen to take a key, or to count once",
    ),
    contract: contractFrom([...kept.flatMap(observationsOf), ...shortKeys(tried[0])]),
    ...groundTruth,
    tables: explored.database?.hasLog && !isFound ? { on } : {},
    findings,
    notes: [...notes, ...problems.map(leftOutNote)],
  };
}

/**
 * Ignores a failure, so that the other operations are still tried. It occurs again in the try with a key, and is
 * reported then.
 */
async function keylessOrNull(explored: Explored, candidate: Candidate): Promise<KeylessOperation | null> {
  try {
    return await tryKeyless(explored, candidate);
  } catch (error) {
    if (error instanceof Failure && error.code !== "target-lost" && candidate.own === undefined) return null;
    throw error;
  }
}

/** Asks for the key's location only if `init` had to guess it, and the request has another plausible location. */
function unreadKeyNote(
  { line, isKeyAssumed }: Candidate,
  { key, sample, isKeyGuessed }: TriedOperation,
  isSearched: boolean,
): string {
  const { placement } = key;
  const seen = `${line} was not seen to read a key in the ${placeInWords(placement)}`;
  if (isKeyGuessed)
    return `${line}: no key stopped a retry, so the ${placeInWords(placement)} is a guess. If the key is elsewhere, give --key-header or --key-field`;
  if (!isKeyAssumed) return seen;
  const [field] = keyPlacesFor(sample, placement).flatMap((one) =>
    "body" in one && withoutKey(sample, one) !== sample ? one.body : [],
  );
  return field === undefined
    ? `${seen}, or elsewhere. A run checks that the same request, sent again, takes effect once`
    : `${seen}${isSearched ? `, or in ${field}` : ""}. If ${field} should be its key, give --key-field ${field}`;
}

/** A key location that neither the user nor a document named is written only if it was seen to work. */
function keyLine(tried: readonly TriedOperation[], candidates: Candidates, hasNoKey: boolean): Proposal["key"] {
  const value = tried[0]?.key.placement ?? candidates[0].key;
  const isDefault =
    placeInWords(value) === placeInWords(USUAL_PLACE) && tried[0]?.key.maxLength === undefined && !("quoted" in value);
  return isDefault && hasNoKey
    ? {
        value,
        seen: "the default. No header and no field was seen to stop a retry: name the place if there is one",
        isOff: true,
      }
    : {
        value,
        seen: tried[0]?.isKeyGuessed ? GUESSED_FIELD : hasNoKey ? GUESSED_PLACE : "where the requests had their key",
      };
}

/** Adds `key.maxLength` if the service refused a UUID with dashes, and no other request measured the limit. */
function shortKeys(tried?: TriedOperation): readonly Observation[] {
  const value = tried?.key.maxLength;
  if (value === undefined || tried?.observations.some(({ promise }) => promise === "key.maxLength")) return [];
  return [{ promise: "key.maxLength", value, seen: "a UUID was accepted only without its dashes" }];
}

export function untriedProposal(candidates: Candidates): Proposal {
  return {
    key: { value: candidates[0].key, seen: "not tried" },
    operations: candidates.filter((one) => !isDeclaredKeyless(one)).map(untried),
    keyless: candidates
      .filter(isDeclaredKeyless)
      .map(({ name, line, samples }) => ({ name, line, sample: samples[0], lines: {} })),
    leftOut: [],
    // Require identical replay bodies. Without a database, nothing else shows that a retry was not executed again.
    contract: contractFrom([{ promise: "replay.body", value: "verbatim", seen: "not tried" }]),
    ...withoutGroundTruth(NO_DATABASE),
    tables: {},
    findings: [],
    notes: [
      "nothing was tried, and `urls` is an example. With --start or --url, init tries its proposals and writes the contract that it sees",
    ],
  };
}

function untried(candidate: Candidate): ProposedOperation {
  const { name, line, samples, success, key } = candidate;
  const plain = withoutKey(samples[0], key);
  const sample = spotsIn(plain, candidate).find(({ isFreeText, isAdded }) => isFreeText && !isAdded)?.sample ?? plain;
  const others = otherValues(sample, candidate).map(({ pointer, value }) => [pointer, value]);
  const lines = {
    success: { value: [success], seen: "not tried" },
    outcome: { value: Object.fromEntries(others), seen: "not tried: each needs another valid value" },
  };
  return { name, line, sample, lines };
}
