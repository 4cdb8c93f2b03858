/**
 * Suggests fixes for a key whose record is freed, overwritten, never stored, or stored where the retry does not look.
 * The statement that does so is at fault, and the write of the effect is not.
 */
import { upsertClauseOf } from "../../../model/text/sql.ts";
import { isLasting, isOnlyBy, isRemoval, isSql, note, rowsOf } from "../../../report/trace/timeline.ts";
import { isAmong, isSameRequest, type KeyRecord, recordIn } from "./key-record.ts";
import { KEY_IN_SQL, KEY_IN_TRANSACTION, SCOPES } from "./keys.ts";
import { committedAt, hasNoSuccess, quoted, type Repair, type Seen, type Statement } from "./seen.ts";

export function lostRecord(seen: Seen): Repair | undefined {
  const record = recordIn(seen);
  return record && (freedAfterError(record) ?? sharedRecord(seen, record) ?? missedRecord(seen, record));
}

/** Detects an error path that deletes or resets the record of finished work. */
function freedAfterError({ writes, save, ofRetry, lookup }: KeyRecord): Repair | undefined {
  if (save === undefined || !isLasting(save)) return undefined;
  const undo = writes.find(
    (one) => one.step.at > save.step.at && isLasting(one) && hasNoSuccess(one) && !isAmong(one, ofRetry),
  );
  if (undo === undefined) return undefined;
  const does = isRemoval(undo) ? "deletes" : "overwrites";
  return {
    id: "keep-finished-key",
    about: undo.step,
    title: "keep the record of a key once its work is done",
    text: `After an error, free the key only if it is still pending, and still yours. Check that ${isSql(undo) ? "in the condition of this statement" : "in one Lua script with this command"}.`,
    facts: [`${quoted(save)} completes the record, and ${quoted(undo)} ${does} it. ${quoted(lookup)} then finds none.`],
    notes: [note(undo.step, (stepOf) => `this ${does} the finished record of ${stepOf(save.step)}`)],
  };
}

/** Detects two requests that look up their own records, and store them in one place. One of the two gets lost. */
function sharedRecord({ keyUse }: Seen, { writes, save, first, lookup }: KeyRecord): Repair | undefined {
  const ofOthers = writes.filter(
    (one) => isLasting(one) && one.makers.length > 0 && !one.makers.some((maker) => isSameRequest(maker, first)),
  );
  if (save === undefined || ofOthers.length === 0) return undefined;
  const isRefused = save.step.hasFailed === true || rowsOf(save.step) === 0;
  const replaces = ({ step }: Statement): boolean =>
    step.at > save.step.at && (!step.text.startsWith("insert") || upsertClauseOf(step.text) !== undefined);
  const culprit = isRefused ? save : ofOthers.find(replaces);
  if (culprit === undefined || keyUse === undefined || keyUse.by === "payload") return undefined;
  const does = isRefused
    ? "stores nothing, because another request has"
    : "replaces the record of another request with";
  return {
    id: "store-key-as-sought",
    about: culprit.step,
    title: "store each key in the scope in which you look it up",
    text: `The lookup tells the two requests apart, and this statement does not. Store the key with ${SCOPES[keyUse.by][2]}. In SQL, put that into the unique index too.`,
    facts: [`${quoted(culprit)} ${does} this key. ${quoted(lookup)} then finds no record.`],
    notes: [note(culprit.step, () => `this ${does} this key`)],
  };
}

/** Detects a retry that misses a record which is still there. */
function missedRecord({ trial, route, statements }: Seen, { writes, first, lookup }: KeyRecord): Repair | undefined {
  const isUndisturbed = route.disturbance !== "race" && trial.fault === undefined && trial.end.agedMs === undefined;
  const stored = writes.findLast(isLasting);
  if (!isUndisturbed || !stored || writes.some((one) => !isOnlyBy(one, first) || isRemoval(one))) return undefined;
  const earlier = statements.find((one) => isOnlyBy(one, first) && one.step.text === lookup.step.text);
  const hasOtherValues = earlier !== undefined && earlier.step.digest !== lookup.step.digest;
  const remark = hasOtherValues ? "has other values than" : "does not find the record of";
  return {
    id: "same-key-for-each-try",
    about: lookup.step,
    title: hasOtherValues ? "give this statement the same key in each try" : "look the key up as it was stored",
    text: hasOtherValues
      ? "Build the stored key only from what a retry sends again, such as the user, the path, and the client's key. Leave out random values and times. A claim in SQL also needs a unique index."
      : "Use the same key and scope in the lookup, the write, and the unique index. Check that the record does not expire at once.",
    facts: [`${quoted(stored)} stores the record, and nothing removes it. ${quoted(lookup)} still finds none.`],
    notes: [note(lookup.step, (stepOf) => `this ${remark} ${stepOf((hasOtherValues ? earlier : stored).step)}`)],
  };
}

/** Detects a fault between the work and its record. A whole request stops its retry, and this one lacks only that. */
export function unsavedRecord(seen: Seen): Repair | undefined {
  const record = recordIn(seen);
  if (record === undefined || seen.wrong.some(({ change }) => change.kind === "call")) return undefined;
  const { first, retry, done, again, ofRetry } = record;
  const written = seen.statements.filter(isLasting);
  const ofFirst = written.filter((one) => isOnlyBy(one, first));
  const lacking = written.filter((one) => isOnlyBy(one, retry) && !isRemoval(one) && !isAmong(one, ofFirst));
  const late = lacking.find((one) => one.step.at > committedAt(again));
  if (late === undefined || !isSql(done) || !lacking.every((one) => ofRetry.includes(one))) return undefined;
  return {
    id: "commit-key-with-effect",
    about: late.step,
    ...(isSql(late) ? KEY_IN_TRANSACTION : KEY_IN_SQL),
    facts: [`The work is committed apart from ${quoted(late)}, and the fault comes between them.`],
  };
}
