/** Suggests fixes for background work that takes effect twice. */
import { isLasting, isSql, isStatement, isWrite, placeOf } from "../../../report/trace/timeline.ts";
import { stepsOfNewKey, transactionOf } from "./key-layer.ts";
import { quoted, type Repair, type Seen } from "./seen.ts";

/** Detects a repeat that starts the background work again, while its handler stores nothing. */
export function jobIgnoresKey(seen: Seen): Repair | undefined {
  const { group, effects, statements, violation } = seen;
  const late = effects.findLast(({ makers }) => makers.length === 0);
  const usesKey = statements.some((one) => one.step.hasKey && !effects.includes(one));
  const isKeyed = ["header", "field", "event"].includes(group.facts.onceBy[group.name] ?? "");
  const hasQueue = seen.last.some(isWrite) && seen.first.some(isWrite);
  if (!late || hasQueue || usesKey || !isKeyed || violation.harm !== "twice") return undefined;
  return {
    id: "recognise-retries",
    about: late.step,
    includes: ["acknowledge-after-commit"],
    title: "store one job for each key before you respond",
    text: [
      "In the handler, insert a row for the job with the key under a unique index. If the key exists, start nothing, and send the first response.",
      ...stepsOfNewKey(seen),
      isStatement(late)
        ? `Let a worker poll for open rows. It must lock a row and mark it as done in ${transactionOf(seen)}.`
        : "Let a worker poll for open rows. It must send the call with a provider key that is made from the row, and mark the row as done afterwards.",
      "Retry a failed job later, so that it does not block the others.",
    ].join("\n"),
    facts: [`No statement looks for the key, so the background work (${placeOf(late)}) runs for each request.`],
  };
}

/** Detects a job that commits its work apart from its end, so that a fault between them lets it run again. */
export function jobEndsApart(seen: Seen): Repair | undefined {
  const { trial, violation, statements, effects } = seen;
  const [done, ...others] = effects.filter(isStatement).filter((one) => one.makers.length === 0 && isSql(one));
  const again = others.find(({ step }) => step.text === done?.step.text && step.transaction !== done.step.transaction);
  if (!trial.end.isInJob || violation.harm !== "twice" || again === undefined) return undefined;
  const marks = statements.filter((one) => isWrite(one) && !effects.includes(one) && one.makers.length === 0);
  if (marks.some(({ step }) => step.transaction === again.step.transaction)) return undefined;
  const end = marks.findLast((one) => isLasting(one) && one.step.at > again.step.at);
  return {
    id: "commit-job-with-effect",
    about: again.step,
    title: "commit the end of a job together with its work",
    text:
      end && isSql(end)
        ? `Move ${quoted(end)} into ${transactionOf(seen)}. Give it the condition that the job is still open, and roll back if it changes no row.`
        : `A queue may deliver a job again. Insert the id of the job under a unique index in ${transactionOf(seen)}, and skip the work if it exists.`,
    facts: [`The job commits ${quoted(again)} before the fault, and again when it is retried.`],
  };
}
