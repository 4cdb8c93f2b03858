/** Suggests fixes for how a service stores and looks up its idempotency keys. */

import { hasNewKey, hasSecondCredential } from "../../../model/run/key-use.ts";
import {
  isChange,
  isLasting,
  isRemoval,
  isSameActor,
  isSql,
  isStatement,
  note,
  rowsOf,
} from "../../../report/trace/timeline.ts";
import { claimSteps } from "./key-layer.ts";
import { committedAt, hasNoSuccess, quoted, type Repair, type Seen, type Statement, tablesOf } from "./seen.ts";

export const SCOPES = {
  user: ["scope-by-caller", "make the user part of the key", "the id of the user or the tenant"],
  object: ["scope-by-resource", "make the user and the object part of the key", "the user and the whole path"],
  route: [
    "scope-by-endpoint",
    "keep the keys of each route apart",
    "the method, the path, and the user if there is one",
  ],
} as const;

export const KEY_IN_TRANSACTION = {
  title: "commit the key and the effect in one transaction",
  text: "Move this statement into the transaction of the work. A retry then finds both, or neither.",
};

export const KEY_IN_SQL = {
  title: "store the key in SQL, in the transaction of the effect",
  text: "Redis and SQL cannot commit together. Insert the key under a unique index with the effect, and replay the response from there. Redis can stay as a cache.",
};

export function partialKey({ violation: { kind }, trial, last }: Seen): Repair | undefined {
  if (kind !== "several-results" && !(["not-refused", "valid-request-refused"].includes(kind) && hasNewKey(trial)))
    return undefined;
  return {
    id: "match-the-whole-key",
    about: last.findLast((one) => tablesOf(one).length > 0 && !isChange(one))?.step,
    title: "match both the user and the key in each statement",
    text: "The unique index, the lookup, and the update that stores the response must each name the user and the key. One of them matches the row of another request.",
    facts: ["A request gets the response that belongs to another user or another key."],
  };
}

export function usedKey({ keyUse, violation, last }: Seen): Repair | undefined {
  const lookups = last.filter(({ step }) => step.hasKey);
  if (keyUse === undefined) return undefined;
  const isError = violation.kind === "endless-errors";
  if (isError && keyUse.by === "payload")
    return {
      id: "compare-payloads",
      about: lookups.at(-1)?.step,
      title: "respond with 422 when the payload of a used key differs",
      text: "Catch the error of the comparison, or of the unique index. A client retries a 5xx, and this one never ends.",
      facts: ["With a new key, that payload succeeds. With a used key, it gets a server error."],
    };
  if (!isError && violation.kind !== "not-refused") return undefined;
  if (keyUse.by === "payload")
    return {
      id: "compare-payloads",
      about: lookups.at(-1)?.step,
      title: "refuse a used key when the payload differs",
      text: `Store a hash of the whole payload with the key, ${keyUse.field} included. Sort the fields first, because a retry may reorder them. Compare the hash wherever you replay a response, and respond with 422 if it differs.`,
      facts: [`Alone, another ${keyUse.field} has another effect. With a used key, it gets a success and has none.`],
    };
  // A hashed idempotency key cannot be recognized in a statement's values,
  // so fall back on the last statement that uses a table.
  const lookup = lookups.at(-1) ?? last.findLast((one) => tablesOf(one).length > 0);
  if (lookup === undefined) return undefined;
  const [id, title, scope] = SCOPES[keyUse.by];
  const text = `Store and look up each key together with ${scope}. In SQL, put that into the unique index too.`;
  const repair = { id, about: lookup.step, title, text };
  if (isError)
    return { ...repair, facts: ["With a new key, the request succeeds. With a used key, it gets a server error."] };
  return {
    ...repair,
    facts: [`After ${quoted(lookup)}, the request gets a success and has no effect.`],
    notes: [note(lookup.step, () => "this finds the key of the other request")],
  };
}

export function keyOfCredential({ trial, last }: Seen): Repair | undefined {
  if (!hasSecondCredential(trial)) return undefined;
  return {
    id: SCOPES.user[0],
    about: last.find(({ step }) => step.hasKey)?.step,
    title: "store each key with the id of its user, and not with the credential",
    text: "A client may renew its token or its session between two tries.",
    facts: ["A repeat with the same credential is safe. With a second credential of that user, it runs again."],
  };
}

/** Detects a refused or failed request that deletes the idempotency key of work that is already done. */
export function deletedKey({ statements, effects, trial }: Seen): Repair | undefined {
  const [done, again] = [effects[0], effects.at(-1)];
  const removal = statements.find((one) => {
    const deletesKey = one.step.hasKey && isRemoval(one) && isLasting(one);
    const isOfFailedTry = hasNoSuccess(one) && (isSql(one) || trial.fault === undefined);
    return deletesKey && isOfFailedTry && one.step.at < (again?.step.at ?? 0);
  });
  const [retry] = again?.makers ?? [];
  if (!removal || !done || !retry) return undefined;
  if ([...done.makers, ...removal.makers].includes(retry)) return undefined;
  // If the request commits its effect apart from its key, the right fix is a single transaction,
  // which another rule suggests.
  const isCompleted = statements.some(
    ({ step }) => step.hasKey && done.step.type === "statement" && step.transaction === done.step.transaction,
  );
  if (isSameActor(removal, done) && !isCompleted) return undefined;
  const hasOwner = statements.some(({ step }) => step.hasKey && /owner|token|locked_by/.test(step.text));
  return {
    id: "release-own-claim",
    about: removal.step,
    title: "free a key only if this request holds it and has not completed it",
    text: `${hasOwner ? "" : "Store an owner with each claim. "}Delete the record only on the condition that this request owns it, and that it has no response.`,
    facts: [
      `A request without a success commits ${quoted(removal)}. The next one finds no key, and does the work again.`,
    ],
    notes: [note(removal.step, () => "this deletes the record of the key, although the work is done or under way")],
  };
}

/**
 * Detects an idempotency key in Redis with an effect in SQL.
 * They cannot commit together, so a fault can leave one without the other.
 */
export function keyInRedis({ statements, first, effects, wrong, violation }: Seen): Repair | undefined {
  const ofKey = statements.filter(({ step }) => step.hasKey);
  const isOfSql =
    wrong.length > 0 && wrong.every(({ change }) => change.kind !== "call" && !change.place.includes(":"));
  const writes = effects.filter(isStatement).filter(isSql);
  const own = ofKey.filter((one) => !isSql(one) && one.step.writes.length > 0);
  const isUnguarded = ofKey.every((one) => !isSql(one) || writes.includes(one));
  const isClaimed = first.some((one) => own.includes(one) && isChange(one));
  const isKeyOutsideSql = isOfSql && isUnguarded && own.length > 0;
  const explainsHarm = violation.harm === "twice" ? writes.length > 1 : isClaimed;
  if (!isKeyOutsideSql || !explainsHarm) return undefined;
  const [done] = writes;
  const key = own.find((one) => done && one.step.at > done.step.at && !isRemoval(one)) ?? own[0];
  return (
    key && {
      id: "commit-key-with-effect",
      about: key.step,
      ...KEY_IN_SQL,
      facts: [`Only Redis has the key, with ${quoted(key)}. The effect is committed in SQL, apart from it.`],
    }
  );
}

/** Detects a lock that the first request takes, and that is never released and never expires. */
export function endlessLock({ first, last, violation, trial, group }: Seen): Repair | undefined {
  const isRefused = ["valid-request-refused", "refused-after-partial-effect", "refused-despite-effect"].includes(
    violation.kind,
  );
  const isTaken = (lock: Statement): boolean =>
    last.some(({ step }) => step.text === lock.step.text && (rowsOf(step) === 0 || step.hasFailed === true));
  const isEndless = (lock: Statement): boolean =>
    isSql(lock)
      ? lock.step.writes.some((table) => group.facts.evidence.transient.includes(table)) ||
        /^update .*\bset .*(lock|busy|processing|running|progress)/.test(lock.step.text)
      : /^(h?setnx|sadd) |^set (?!.* (EX|PX|EXAT|PXAT)\b).* NX\b/i.test(lock.step.text) &&
        !first.some((one) => /^p?expire/.test(one.step.text) && isChange(one));
  const leftByFirst = first.filter((one) => isLasting(one) && !last.includes(one));
  const lock = leftByFirst.find((one) => isTaken(one) && isEndless(one));
  // Only a trial that has skipped time can prove that the lock does not expire.
  if (!isRefused || lock === undefined || trial.end.agedMs === undefined) return undefined;
  return {
    id: "expire-claims",
    about: lock.step,
    title: "give the lock an expiry",
    text: isSql(lock)
      ? "Store when the lock expires, and let a later request take over after that. A lock of the transaction, such as `for update`, ends by itself."
      : "Take it with one command, `SET … NX PX …`. Release it after an error too, but only if it is still yours.",
    facts: [`${quoted(lock)} is never given back after the fault, and each retry fails to take it.`],
    notes: [note(lock.step, () => "this lock does not expire")],
  };
}

export function keyBeforeWork(seen: Seen): Repair | undefined {
  const { first, last, violation, trial, fitsTransaction } = seen;
  const [claim, ...others] = first.filter(isLasting);
  const isUndone = ["valid-request-refused", "missing-effect", "wrong-final-state"].includes(violation.kind);
  const hasLeftOnlyKey = claim?.step.hasKey && others.length === 0 && !last.includes(claim);
  if (!hasLeftOnlyKey || !isUndone || trial.end.isInJob) return undefined;
  const findsIt = last.some(
    (one) => one.step.hasKey && tablesOf(one).some((table) => claim.step.writes.includes(table)),
  );
  if (!findsIt || last.some(isLasting)) return undefined;
  const facts = [
    `${quoted(claim)} is committed before the work, and stays after the fault. The next request finds it, and writes nothing.`,
  ];
  return fitsTransaction
    ? {
        id: "commit-key-with-effect",
        about: claim.step,
        title: "commit the key and the effect in one transaction",
        text: claimSteps(seen),
        isWholeClaim: true,
        facts,
      }
    : {
        id: "leave-failed-work-open",
        about: claim.step,
        title: "leave the work to the next try when a step fails",
        text: "Mark the key as done only after the last step. Until then tell a duplicate to wait, give the key back on an error, and let it expire after a crash.",
        facts,
      };
}

/** Detects an effect that is committed before its idempotency key, so that a fault between them lets the retry run again. */
export function keyAfterWork({ first, last, effects, violation, fitsTransaction }: Seen): Repair | undefined {
  const done = first.find((one) => effects.includes(one));
  const storedKeys = last.filter((one) => one.step.hasKey && isSql(one) && isLasting(one));
  const key = storedKeys.find((one) => !effects.includes(one));
  const again = last.find((one) => effects.includes(one));
  if (violation.harm !== "twice" || !fitsTransaction) return undefined;
  if (!done || !key || !again) return undefined;
  if (last.some((one) => one.step.hasKey && one.step.transaction === again.step.transaction)) return undefined;
  const late = last.find((one) => one.step.hasKey && isLasting(one) && one.step.at > committedAt(again)) ?? key;
  return {
    id: "commit-key-with-effect",
    about: late.step,
    ...KEY_IN_TRANSACTION,
    facts: [`${quoted(done)} is committed apart from ${quoted(late)}, and the fault comes between them.`],
  };
}
