/** What a trace shows of the code that handles idempotency keys, and the steps that make that code safe. */
import { lineText } from "../../../core/source-line.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { isClaim } from "../../../report/trace/key-layer.ts";
import { isAt, isCall, isLasting, isSameActor, isSql, isWrite, note, rowsOf } from "../../../report/trace/timeline.ts";
import { writesOnce } from "../../judge/right-ends.ts";
import { quoted, type Repair, type Seen, type Statement, tablesOf } from "./seen.ts";

/** The statements that look up or store the key. A row of the work that only carries the key is not among them. */
export function keyStatementsOf(seen: Seen): readonly Statement[] {
  const records = seen.group.facts.evidence.keyRecords.map(baseNameOf);
  const isOfWork = (one: Statement): boolean => isSql(one) && isAt(one, seen.route.places);
  return seen.statements.filter((one) =>
    tablesOf(one).some((table) => records.includes(baseNameOf(table)) || (one.step.hasKey && !isOfWork(one))),
  );
}

/** The writes of the work itself, in SQL. */
function workOf(seen: Seen): readonly Statement[] {
  const ofKey = keyStatementsOf(seen);
  return seen.statements.filter((one) => isWrite(one) && isSql(one) && !ofKey.includes(one));
}

/** Whether the service has code for keys, but no transaction that harms a table writes the key too. */
function isKeyApart(seen: Seen): boolean {
  const ofKey = keyStatementsOf(seen);
  const isHarmed = (one: Statement): boolean => (seen.wrong.length > 0 ? seen.effects.includes(one) : isLasting(one));
  const work = workOf(seen).filter((one) => isHarmed(one) && one.makers.length > 0);
  const holdsKey = ({ step }: Statement): boolean =>
    ofKey.some((one) => isWrite(one) && one.step.transaction === step.transaction);
  // If SQL is asked for the key too, a row of the work may hold it.
  const isStored = ofKey.some((one) => isWrite(one) && isSql(one) === ofKey.some(isSql));
  return isStored && work.length > 0 && !work.some(holdsKey) && !seen.history.trace?.hasSeveralDatabases;
}

/** Names the transaction of the work by its first write, or says that the work has none yet. */
export function transactionOf(seen: Seen): string {
  const work = workOf(seen);
  const write = work.find((one) => seen.effects.includes(one)) ?? work[0];
  if (write === undefined) return "the transaction of the work";
  const [line] = write.step.source ?? [];
  const named = `${quoted(write)}${line ? ` (${lineText(line)})` : ""}`;
  const isOwn = ({ step }: Statement): boolean => step.transaction === write.step.transaction;
  const others = new Set(
    work.filter((one) => isSameActor(one, write) && !isOwn(one)).flatMap(({ step }) => step.writes),
  );
  if (others.size > 0) return `one transaction around ${named} and the writes to ${[...others].join(", ")}`;
  const hasBegun = seen.statements.some((one) => isOwn(one) && one.step.kind === "begin");
  return `${hasBegun ? "the transaction of" : "a new transaction around"} ${named}`;
}

/** The whole protocol, one step in each line. A part of it alone would leave keys stuck, or let a retry run again. */
export function claimSteps(seen: Seen): string {
  const ofKey = keyStatementsOf(seen);
  const insert = ofKey.find((one) => one.step.text.startsWith("insert"));
  const hasIndex = ofKey.some(({ step }) => /on conflict \(|duplicate|23505/i.test(`${step.text} ${step.result}`));
  const table = insert?.step.writes[0] ?? "a SQL table";
  const hasCall = writesOnce(seen.group).some(({ kind }) => kind === "call");
  const hasProviderKey = seen.deeds.filter(isCall).some(({ step }) => step.key ?? step.undeclaredKey);
  return [
    `Insert the key into ${table} as the first statement of ${transactionOf(seen)}, on the same connection. A middleware must pass that transaction to its handler.${hasIndex ? "" : " The key needs a unique index."}`,
    "Insert it with an empty response, and let a conflict insert nothing. After a conflict, do no work: read the row, and send its response.",
    "Store the response in that transaction too, and respond after the commit. Roll back after an error or a refusal, which frees the key. Never go on after a failed statement.",
    ofKey.some((one) => !isSql(one)) &&
      "Redis cannot commit with SQL. Remove its lock, and keep it at most as a cache. Move its scope, its check of the payload, and its expiry to SQL.",
    hasCall &&
      !hasProviderKey &&
      "A rollback cannot undo a call, so send each call with a provider key that is made from this key.",
  ]
    .filter(Boolean)
    .join("\n");
}

/** A route that ignores its key cannot fail these checks yet, but would after a repair without them. */
export function stepsOfNewKey({ group: { name, facts } }: Seen): readonly string[] {
  if (facts.onceBy[name] === "event") return [];
  return [
    "Put the user, if there is one, and the path into that index too. Store a hash of the payload with sorted fields, and respond with 422 if a used key comes with another one.",
  ];
}

const ONE_TRANSACTION = "claim the key, do the work, and store the response in one transaction";

/** These repairs each mend one symptom of a key that is stored apart from its work. */
const PARTIAL = ["atomic-claim", "commit-key-with-effect", "guard-the-write", "fence-stalled-work"];

/** Replaces a partial repair, or the lack of one, if a key that is stored apart from its work has let a duplicate through. */
export function withWholeClaim(seen: Seen, repair: Repair | undefined): Repair | undefined {
  const { trial, violation, group } = seen;
  const isRefused = isRefusedByOwnWork(seen);
  const hasRunAgain = violation.harm === "twice" || isRefused;
  const isDuplicate = new Set(trial.sent).size === 1 && hasRunAgain && group.name in group.facts.onceBy;
  const isOverlap = seen.route.disturbance === "race" || seen.route.disturbance === "fault";
  const isPartial = repair ? PARTIAL.includes(repair.id) : isOverlap;
  const actors = new Set(seen.effects.filter(isLasting).map(({ makers }) => makers[0]));
  const save = keyStatementsOf(seen).find(isWrite);
  if (!isDuplicate || !isPartial || !save || !isKeyApart(seen) || (!repair && !isRefused && actors.size < 2))
    return repair;
  const facts = [`${quoted(save)} runs outside the transaction of the work.`];
  return {
    id: "commit-key-with-effect",
    about: save.step,
    ...repair,
    facts: repair?.id === "commit-key-with-effect" ? repair.facts : [...(repair?.facts ?? []), ...facts],
    title: ONE_TRANSACTION,
    text: claimSteps(seen),
    isWholeClaim: true,
  };
}

/** Whether a duplicate has found no key, and has gone on to the handler, which refuses it because the work is done. */
function isRefusedByOwnWork(seen: Seen): boolean {
  const ofKey = keyStatementsOf(seen);
  const done = workOf(seen).filter(isLasting);
  const misses = ofKey.filter(({ step }) => step.kind === "read" && rowsOf(step) === 0);
  const meetsWork = (one: Statement): boolean =>
    misses.some((miss) => isSameActor(miss, one) && miss.step.at < one.step.at) &&
    done.some((write) => !isSameActor(write, one) && isAt(write, tablesOf(one)));
  const hasRefusal = seen.trial.end.responses.some(({ reading }) => reading === "refusal");
  return hasRefusal && seen.wrong.length === 0 && seen.statements.some(meetsWork);
}

/** Detects a request that does its work although the lookup of its key has failed. */
export function ignoredKeyError(seen: Seen): Repair | undefined {
  const lookup = keyStatementsOf(seen).find(({ step }) => step.hasFailed && step.kind === "read");
  const goesOn = lookup && seen.effects.some((one) => isSameActor(one, lookup) && one.step.at > lookup.step.at);
  if (!goesOn || seen.violation.harm !== "twice") return undefined;
  return {
    id: "stop-after-failed-lookup",
    about: lookup.step,
    title: "stop the request if the lookup of its key fails",
    text: "An error does not mean that the key is new. Respond with 503 and do no work, so that the client retries.",
    facts: [`${quoted(lookup)} fails, and the request still does its work.`],
  };
}

/** Detects a request that commits its work although the insert of its key has met a conflict. */
export function ignoredConflict(seen: Seen): Repair | undefined {
  const ofKey = keyStatementsOf(seen);
  const isLast = (claim: Statement): boolean =>
    !ofKey.some((one) => isSameActor(one, claim) && one.step.at > claim.step.at);
  const commitsWork = ({ step }: Statement): boolean =>
    workOf(seen).some(
      (one) => seen.effects.includes(one) && isLasting(one) && one.step.transaction === step.transaction,
    );
  const lost = ofKey.filter((one) => isSql(one) && isClaim(one.step.text) && rowsOf(one.step) === 0);
  const claim = lost.find((one) => isLast(one) && commitsWork(one));
  if (claim === undefined || seen.violation.harm !== "twice") return undefined;
  return {
    id: "stop-after-lost-claim",
    about: claim.step,
    title: "roll back if the insert of the key adds no row",
    text: "Another request has that key. Read its row, and send its response.",
    facts: [`${quoted(claim)} adds no row, and the request still commits its work.`],
    notes: [note(claim.step, () => "another request has this key, but this one goes on")],
  };
}
