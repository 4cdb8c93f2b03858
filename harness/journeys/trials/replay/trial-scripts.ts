import { onceFor } from "../../../core/once-for.ts";
import type { RecordedAction } from "../../../http/actions/recorded-actions.ts";
import { ScriptValues } from "../../../http/actions/script-values.ts";
import type { ConfirmedTrial } from "../../../model/run/recipe.ts";
import type { RouteTrial } from "../../../model/run/route-group.ts";
import { type NoScript, responseFields, type TrialScript } from "../../../model/run/script-plan.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { withHashesAt } from "../../../model/target/personal-data.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { FixedRequest } from "../../play/route-requests.ts";
import { type Checkpoint, changedRows, holds } from "../../play/state/checkpoint.ts";
import { isSealed } from "../../record/identity/signers.ts";
import { journeyActionsOf } from "../../record/journey-actions.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { sequenceOf } from "../../record/record-test.ts";
import { requestsUpToRival } from "../experiments/rivals/setup-requests.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { scriptMemoryOf } from "./script-service.ts";

type Linked = JourneyRequest & Pick<RecordedAction, "uses" | "takes">;

/** These keep a script short, and its load small. */
const LIMITS = { setup: 80, reads: 3, atOnce: 4 };
/** The history shows a large body as its size, and binary data with replacement characters. */
const UPLOAD = /^\(\d+ bytes\)$|\ufffd/;

/** Each answer costs a search of all stores, so the trials of a recording share them. */
const newTextsOf = onceFor((_: Checkpoint) => new Map<string, boolean>());

export function withScripts(route: JourneyRoute, trials: readonly RouteTrial[]): readonly ConfirmedTrial[] {
  if (route.service.target.isCompared) return trials;
  const { trialPlans } = route.service.state;
  return trials.map((trial) => {
    const isWanted = trial.end.isSecondPlay && !trial.fault && trial.kind !== "clean";
    const plan = isWanted ? trialPlans.get(trial.reference) : undefined;
    return plan ? { ...trial, script: scriptOf(route, plan, trial.reference) } : trial;
  });
}

export function scriptOf(route: JourneyRoute, plan: TrialPlan, reference: string): TrialScript | NoScript {
  const { requests: known, service } = route;
  const { secrets, target, refusals } = service;
  const all = sequenceOf(route.request, route.all);
  const steps = plan.steps.map((step) => ("members" in step ? step.members.slice(0, LIMITS.atOnce) : [step.member]));
  const members = [...new Set(steps.flat())];
  const sent = members.flatMap((name) => known.get(name) ?? []);
  const earlier = requestsBefore(route, plan, all)?.filter(({ response }) => meantStatus(response) < 400);
  const series = seriesBefore(plan, sent[0], known);
  if (earlier === undefined || series === undefined || sent.length < members.length)
    return { whyNot: "a script cannot create the objects that this failure needs" };
  const [start, end] = [(all[0] ?? route.request).before, (all.at(-1) ?? route.request).after];
  const isSecret = (value: string): boolean => redacted(value, secrets) !== value;
  const isNew = (value: string): boolean => {
    const answers = newTextsOf(end);
    if (!answers.has(value)) answers.set(value, !holds(start, value) && holds(end, value));
    return answers.get(value) === true;
  };
  const later = [...series, ...sent].map((one) => ({
    ...route.request,
    ...(requestsUpToRival.get(one)?.at(-1) ?? one),
  }));
  const linked = linkedRequests(earlier, [...later, ...readsOf(route, all)]);
  const readsFrom = earlier.length + later.length;
  // Leaves out the reads of an object or a user that only a later part of the test creates.
  const canSend = ({ uses }: Linked): boolean =>
    uses.every(
      ({ slot, variable, recorded }) =>
        "source" in variable || variable.firstStep < readsFrom || !(slot.kind === "path" ? isNew : isSecret)(recorded),
    );
  const readers = linked.slice(readsFrom).filter(canSend).slice(0, LIMITS.reads);
  const own = linked.slice(earlier.length, readsFrom);
  const needed = neededOf(linked.slice(0, earlier.length), [...own, ...readers]);
  if (needed.length + series.length > LIMITS.setup)
    return { whyNot: `this failure needs more than ${LIMITS.setup} earlier requests` };
  if ([...needed, ...sent].some(({ request }) => UPLOAD.test(request.body)))
    return { whyNot: "this failure needs an upload" };
  if ([...needed, ...own].some(isSealed))
    return { whyNot: "a script can sign a webhook only with a plain HMAC, whose secret is in start.env" };
  const unique = uniqueTextsOf(start, end);
  const signingSecrets = all.flatMap((one) => one.signingSecrets ?? []);
  const values = new ScriptValues({ isSecret, isNew, isUnique: (value) => unique.has(value), signingSecrets });
  const setup = [...needed, ...own.slice(0, series.length)].map((one) => values.of(one));
  const requests = own.slice(series.length).map((one) => values.of(one));
  const reads = readers.map((one) => values.of(one));
  const texts = [...setup, ...requests, ...reads].flatMap((one) => [
    one.path,
    one.body ?? "",
    ...Object.values(one.headers),
  ]);
  if (texts.some((text) => isSecret(text.replace(/\{\{\w*\}\}/g, ""))))
    return { whyNot: "a request has a secret that a script cannot take from a variable" };
  // If the trial reuses an earlier request or its key, the script must compare with that request, so it is no setup.
  const isReused = ({ name, key }: FixedRequest) => sent.some((one) => one.name === name || (key && one.key === key));
  const from = needed.findIndex(isReused);
  const isOfRivals = plan.setup !== undefined && plan.kind !== "variation";
  const reused = from < 0 || series.length > 0 || isOfRivals ? [] : needed.slice(from);
  const order = [...new Set([...reused.map(({ name }) => name), ...members])];
  const first = reused[0] ?? sent[0];
  scriptMemoryOf(service.journal).variables.set(reference, values.variables);
  return {
    secrets: values.secrets,
    keys: values.keys,
    names: values.names,
    setup: setup.slice(0, setup.length - reused.length),
    requests: order.flatMap((name, at) => (reused[at] ? setup[from + at] : requests[members.indexOf(name)]) ?? []),
    steps: [...reused.map((_, at) => [at]), ...steps.map((step) => step.map((name) => order.indexOf(name)))],
    reads,
    ...(refusals.hasEnvelope && { envelope: refusals.fields }),
    members: order,
    firstBody: redacted(withHashesAt(first?.response.body.text ?? "", target.file.redact ?? []), secrets),
    readTables: readers.map((one) => one.reads),
    distinctFields: distinctFieldsOf([first, sent.at(-1)]).filter((field) => !isSecret(field)),
  };
}

/** A table with several unique columns may have a key such as user and currency, whose parts must not vary. */
function uniqueTextsOf(start: Checkpoint, end: Checkpoint): ReadonlySet<string> {
  const texts = changedRows(start, end).flatMap(({ table: { unique = [] }, after }) =>
    unique.length === 1 ? unique.flatMap((column) => after?.[column] ?? []) : [],
  );
  return new Set(texts);
}

/** Only the setup gives values, because the `later` requests may run at once, or in another order. */
function linkedRequests(setup: readonly JourneyRequest[], later: readonly JourneyRequest[]): readonly Linked[] {
  const silent = later.map((one) => ({
    ...one,
    response: { ...one.response, headers: {}, body: { text: "", bytes: 0 } },
    // A copy of an earlier request has not created that request's rows.
    ...(setup.some(({ settled }) => settled === one.settled) && { settled: one.before }),
  }));
  const all = [...setup, ...silent];
  return journeyActionsOf(all).map(({ uses, takes }, at) => ({ ...(all[at] as JourneyRequest), uses, takes }));
}

/** The requests of the setup that write, or whose responses a script needs. */
function neededOf(setup: readonly Linked[], later: readonly Linked[]): readonly Linked[] {
  const needed: Linked[] = [];
  for (const one of setup.toReversed()) {
    const used = new Set([...needed, ...later].flatMap(({ uses }) => uses.map(({ variable }) => variable)));
    const takes = one.takes.filter((taken) => used.has(taken));
    if (one.changes.length > 0 || takes.length > 0) needed.unshift({ ...one, takes });
  }
  return needed;
}

function requestsBefore(route: JourneyRoute, { start, setup, walk }: TrialPlan, all: readonly JourneyRequest[]) {
  if (walk) return undefined;
  if (setup) {
    const rival = setup.followsAnchor ? undefined : route.requests.get(setup.name);
    return rival && requestsUpToRival.get(rival)?.slice(0, -1);
  }
  const after = start && "after" in start ? start.after : undefined;
  const at = all.findIndex(({ name }) => name === (after ?? route.request.name));
  return all.slice(0, after === undefined ? at : at + 1);
}

/** The requests that use up a limit. Each has the name of `next` with another number. Undefined if one is not known. */
function seriesBefore({ start }: TrialPlan, next: FixedRequest | undefined, known: ReadonlyMap<string, FixedRequest>) {
  if (start === undefined || "after" in start) return [];
  if (start.objects !== undefined || start.edit || next === undefined) return undefined;
  const nameOf = (number: number): string =>
    next.name.replace(new RegExp(`(?<= )${start.repeats + 1}$`), String(number)).replace(/new key 1$/, "a new key");
  const series = Array.from({ length: start.repeats }, (_, at) => known.get(nameOf(at + 1)) ?? []).flat();
  return series.length === start.repeats ? series : undefined;
}

/** The recorded reads that may show what the route writes. Statements of SQLite are not observed, so its reads name no table. */
function readsOf({ request }: JourneyRoute, all: readonly JourneyRequest[]): readonly JourneyRequest[] {
  const isWritten = (table: string): boolean => request.changes.some(({ place }) => place.endsWith(table));
  const reads = all.filter(
    (one) => one.request.method === "GET" && one.response.status === 200 && /^\s*[[{]/.test(one.response.body.text),
  );
  const relevant = reads.filter((one) => one.reads.some(isWritten) || (one.reads.length === 0 && request.way === ""));
  return [...new Map(relevant.map((one) => [one.request.path, one])).values()];
}

function distinctFieldsOf(pair: readonly (FixedRequest | undefined)[]): readonly string[] {
  const [first, last] = pair.map((one) => responseFields(one?.response.body.text ?? ""));
  return [...(first ?? [])].flatMap(([field, value]) => (last?.get(field) === value ? [] : field));
}
