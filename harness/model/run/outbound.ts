/** The service's outgoing calls to its dependencies, as the history stores them. Payloads are not stored. */
import { flowOf } from "../../core/yaml-flow.ts";
import type { Micros } from "../target/operation.ts";
import { type FixedResponse, withoutDefaults } from "../target/target-dependencies.ts";
import type { CallResult } from "./account.ts";
import { TOTAL_DIGITS } from "./tolerances.ts";

/**
 * How a mock handled a call:
 * - `executed`: the call took effect.
 * - `replayed`: the mock repeated an earlier result.
 * - `declined`: the mock rejected the call permanently.
 * - `refused`: the call was invalid.
 * - `mismatch`, `in-flight`: the mock rejected the idempotency key.
 * - `failed`: the call got a 5xx or was lost, and had no effect.
 */
export type OutboundResult =
  | "executed"
  | "replayed"
  | "declined"
  | "refused"
  | "mismatch"
  | "in-flight"
  | "failed"
  | "read"
  | "undeclared";

/**
 * The evidence that links a call to an operation:
 * - `name`: the operation's marker or key.
 * - `id`: another value that only this operation has.
 * - `provider-key`: an earlier call with the same idempotency key.
 * - `flight`: no other operation was in flight, or had work left.
 */
export type TiedBy = "name" | "id" | "provider-key" | "flight";

/** The dependency name of the built-in mock processor. A target file cannot use this name, so it never collides. */
export const PROCESSOR = "${processor}";

/**
 * The `Retry-After` value of an injected 429 or 503. The header takes whole seconds, so this is the shortest real wait.
 */
export const PROVIDER_RETRY_AFTER_S = 1;

export interface Route {
  readonly dependency: string;
  /** The method and the path without ids, such as `POST /v1/payment_intents/{id}/capture`. */
  readonly route: string;
}

export interface OutboundCall extends Route {
  readonly at: Micros;
  /** What the call creates, such as `charge` or `mail`. */
  readonly noun: string;
  readonly key: string | null;
  readonly result: OutboundResult;
  /** The result of a status query to the processor. */
  readonly status?: CallResult;
  /** The id of the object that the call created or replayed. */
  readonly id?: string;
  readonly amount?: string;
  /** The object's state allows the call to take effect only once, as with a capture. */
  readonly isGuarded?: true;
  /** The id of an earlier effect that this call reverses. */
  readonly undoes?: string;
  /** For an `undeclared` call to a known route: the parameter that the mock's preset does not model. */
  readonly parameter?: string;
  /** The operation that made the call. Absent if unknown. */
  readonly tie?: { readonly reference: string; readonly endpoint: string; readonly by: TiedBy };
  /**
   * The call is linked to an operation but lacks its marker, so it may belong to any payload sent with that operation's
   * key.
   */
  readonly isUnmarked?: true;
  /** The marker of another operation that used this key first. */
  readonly sharedWith?: string;
  /** Whether a fault hit the call before or after its effect. */
  readonly cut?: CallPosition;
  /** The status of an injected temporary error with `Retry-After`, if the call got one. */
  readonly throttled?: number;
  /** The fault declined the call with a 400 that the dependency did not store, so the same call can succeed later. */
  readonly isUnstored?: true;
  /** The call repeats a key, and only a guess that the dependency honours keys kept it from a second effect. */
  readonly isDroppedOnGuess?: true;
  /** A fingerprint of the payload that ignores ids, numbers, and times. Set only for a write without a key. */
  readonly likeness?: string;
  /**
   * A digest of the call's `Idempotency-Key` header. Set if the target file does not say whether the dependency honours
   * that header.
   */
  readonly undeclaredKey?: string;
}

/** A route that a fault-free operation calls. */
export interface CallSite extends Route {
  readonly noun: string;
  /** The number of effects per operation. 0 if the dependency replayed the call of another operation. */
  readonly count: number;
  /** How many of the effects equal an earlier one, apart from the provider key. Absent if none were recorded. */
  readonly repeats?: number;
  /** The service waits for this call before it responds to the client. */
  readonly isAwaited: boolean;
  /** The call identifies its operation, so it can be attributed while several operations are in flight. */
  readonly isNamed: boolean;
  /** True if the target file lists the route as `required`, and false if it lists it as `optional`. */
  readonly isRequired?: boolean;
  /**
   * For calls after the response: the effects per sample request, including repeats (see `dueOf`). Absent if the
   * samples differ.
   */
  readonly due?: number;
  /**
   * The amount that each sample request moved on this route, and the user who sent the samples. Absent if the samples
   * differ.
   */
  readonly total?: Total & { readonly caller: string };
  /** The target file lists the route in `varyingAmounts`. */
  readonly hasVaryingAmounts?: true;
  /** For calls without keys: the number of effects of one operation, by payload fingerprint (`likeness`). */
  readonly payloads?: Readonly<Record<string, number>>;
}

export interface Total {
  readonly sum: number;
  readonly currency: string;
}

/** One outgoing call of a fault-free operation, at which a fault can be injected. The call may be a read. */
export interface CallPoint extends Route, Pick<CallSite, "noun" | "isAwaited" | "isNamed"> {
  /** The call's position, from 1, among the operation's calls to this route. `of` is the number of those calls. */
  readonly nth: number;
  readonly of: number;
}

export interface Outbound {
  /** In order of arrival. */
  readonly calls: readonly OutboundCall[];
  /** The markers of operations that may have made an unattributed call. */
  readonly uncertain: readonly string[];
  /**
   * The number of operation markers sent to each endpoint, including those sent outside scenarios. Absent if not
   * recorded.
   */
  readonly markers?: Readonly<Record<string, number>>;
  /** The dependency routes that a fault-free operation calls, by endpoint. */
  readonly footprints: Readonly<Record<string, readonly CallSite[]>>;
  /** The dependencies that got any call. */
  readonly called: readonly string[];
  /** Hosts that the proxy refused. */
  readonly refusedHosts: readonly string[];
  /** The state of the background calls that follow responses. Absent if not recorded. */
  readonly late?: LateReading;
  /** The state of the refunds. Absent if the target file has no request that fails by design. */
  readonly compensation?: CompensationReading;
}

/** A call, such as a charge or a hold, that a request must undo if it fails by design. */
export interface Undoing {
  readonly charge: CallPoint;
  /** The call that undoes the charge. Absent if no sample request undid it. */
  readonly undo?: CallPoint;
  /** The number of `undo` calls that one charge needs. */
  readonly perCharge: number;
}

/** The state of the refunds at the last reading of an environment. */
export interface CompensationReading {
  /** The calls that must be undone, by endpoint. */
  readonly undoings: Readonly<Record<string, readonly Undoing[]>>;
  /**
   * How long the run waited for missing refunds after their operation's last request or call. Absent while it still
   * waits.
   */
  readonly waitedMs?: number;
}

/** The state of the background calls that follow responses, at one reading. */
export interface LateReading {
  /** The background calls had ended. */
  readonly isSettled: boolean;
}

export interface DependencyFacts {
  readonly honoursKeys: boolean;
  readonly atMostOnce: boolean;
  /** The target file does not set `atMostOnce` for this dependency. */
  readonly isRepeatOpen?: true;
  /** How long a write stays invisible to searches. Absent if searches see it immediately. */
  readonly searchLagMs?: number;
}

/**
 * The main call of an operation, such as its charge. With `isRequired`, a success without this call is a lost
 * operation.
 */
export interface MainCall extends Route {
  readonly isRequired: boolean;
}

/** The id of a dependency route as a place that the service writes to. Histories and target files store this text. */
export function siteOf({ dependency, route }: Route): string {
  return `${route} at ${dependency}`;
}

/** Parses a text such as `POST /charges at stripe` from `siteOf`. A dependency name never contains a space. */
export function routeAt(site: string): Route {
  const [, route = site, dependency = ""] = /(.*) at (.*)/.exec(site) ?? [];
  return { route, dependency };
}

/** The idempotency key of a call, even if the target file does not say that its dependency honours keys. */
export function keyOf({ key, undeclaredKey }: Pick<OutboundCall, "key" | "undeclaredKey">): string | null {
  return key ?? undeclaredKey ?? null;
}

/** Counts the effects that would remain if the dependency deduplicated calls by their `undeclaredKey`. */
export function effectsIfKeyed(effects: readonly OutboundCall[]): number {
  return new Set(effects.map((call) => call.undeclaredKey ?? call)).size;
}

/** The `noun` for a call that changes the terms of a subscription, such as the price of an item. */
export const NEW_TERMS = "subscription change";

const OF_MONEY = new Set(["charge", "refund", "capture", "transfer", "subscription", "subscription item", NEW_TERMS]);

export function movesMoney({ noun }: { readonly noun: string }): boolean {
  return OF_MONEY.has(noun);
}

/**
 * Whether a second call replaces the first, as with a PUT or a DELETE. Such a call can be missing, but not duplicated.
 */
export function overwrites({ noun, isGuarded }: { readonly noun: string; readonly isGuarded?: boolean }): boolean {
  return noun === NEW_TERMS || (noun === "call" && isGuarded === true);
}

/** Sums the amounts. Returns null if there are no calls, a call has no amount, or the currencies differ. */
export function totalOfCalls(calls: readonly { readonly amount?: string | undefined }[]): Total | null {
  const amounts = calls.map(({ amount = "?" }) => amount.toLowerCase().split(" "));
  const sum = Number(amounts.reduce((sum, [number]) => sum + Number(number), 0).toPrecision(TOTAL_DIGITS));
  const [currency, other] = new Set(amounts.map(([, currency]) => currency));
  return currency === undefined || other !== undefined || Number.isNaN(sum) ? null : { sum, currency };
}

export function totalText({ sum, currency }: Total): string {
  return `${sum} ${currency}`;
}

/** Whether a success without this call may mean a lost effect. */
export function mayBeRequired(site: CallSite): boolean {
  return site.isRequired ?? (site.isAwaited && movesMoney(site));
}

/**
 * The expected number of effects per execution at a route. An identical second charge is a defect, even if every
 * operation makes it.
 */
export function unitOf(site: CallSite, facts: DependencyFacts | undefined): number {
  return site.count - (movesMoney(site) || facts?.atMostOnce ? (site.repeats ?? 0) : 0);
}

/**
 * The number of effects that every operation must have after its response. Excludes the repeated calls of sample
 * requests.
 */
export function dueOf(site: CallSite, facts: DependencyFacts | undefined): number | undefined {
  const most = hasOpenRepeats(site, facts) ? site.count - (site.repeats ?? 0) : unitOf(site, facts);
  return site.due === undefined ? undefined : Math.min(site.due, most);
}

/** Whether a sample request made the same call twice, and only the user can say whether that is allowed. */
export function hasOpenRepeats(site: CallSite, facts: DependencyFacts | undefined): boolean {
  if (!site.repeats || facts?.atMostOnce) return false;
  return mayBeSafe(site) || (site.noun === "mail" && facts?.isRepeatOpen === true);
}

/**
 * The names of the phases before and after the operation's main call. Used to place faults if the service has no
 * failpoints.
 */
export const CALL_PHASES = { before: "intent-recorded", after: "downstream-called" } as const;

export type CallPosition = keyof typeof CALL_PHASES;

/**
 * Names the phase before or after an outgoing call. `index` is the call's position, from 0, among the endpoint's calls.
 */
export function phaseOfCall(position: CallPosition, index: number): string {
  return `${position}-call-${index + 1}`;
}

/** Names the phase before or after a call takes effect, using the call's route and number. */
export function phaseOfPoint(position: CallPosition, point: Route & Pick<CallPoint, "nth">): string {
  return `${position} call ${point.nth} to ${siteOf(point)}`;
}

/** Formats a line for the target file with one setting of a dependency. */
export function dependencyLine(dependency: string, setting: string): string {
  return `dependencies: { ${dependency}: { ${setting} } }`;
}

/**
 * The two settings that say whether a dependency honours `Idempotency-Key`. `atMostOnce` alone does not answer that.
 */
export function keyLines(dependency: string): { readonly honoured: string; readonly ignored: string } {
  return {
    honoured: dependencyLine(dependency, "key: { header: Idempotency-Key }"),
    ignored: dependencyLine(dependency, "ignoresKeys: true, atMostOnce: true"),
  };
}

/** The line of the target file that makes the mock accept an undeclared call. */
export function routeLine({ dependency, route, parameter }: Route & Pick<OutboundCall, "parameter">): string {
  if (parameter !== undefined)
    return `dependencies.${dependency}.ignoredParameters: ${JSON.stringify(parameter.split(", "))}`;
  return responseLine({ dependency, route }, { status: 200, headers: {}, body: {} });
}

/** The line that defines a mock response. The user can paste it at the end of the target file. */
export function responseLine({ dependency, route }: Route, response: FixedResponse): string {
  const key = `dependencies.${dependency}.respond.${route.replaceAll("[redacted]", "*")}`;
  return `${/[^\w ./*-]/.test(key) ? JSON.stringify(key) : key}: ${flowOf(withoutDefaults(response))}`;
}

export function unmodelledText(call: Route & { readonly result?: string }, parameter: string): string {
  if (call.result !== undefined && call.result !== "undeclared")
    return `the mock took ${parameter} in ${siteOf(call)} for a filter, and hid an object. If that is right, set \`ignoredParameters: []\``;
  return `Idemproof does not model the parameter ${parameter} of ${siteOf(call)}, so the mock refused the call. The service is not to blame for errors that follow`;
}

/** Whether the call goes to an API without a preset. Only the user knows whether such a call is safe to repeat. */
export function mayBeSafe({ noun }: { readonly noun: string }): boolean {
  return noun === "call";
}

export function routeListLine(
  key: "safe" | "required" | "optional" | "varyingAmounts",
  { dependency, route }: Route,
): string {
  return dependencyLine(dependency, `${key}: [${JSON.stringify(route)}]`);
}

export function safeLine(call: Route): string {
  return routeListLine("safe", call);
}

export function hostLine(host: string): string {
  const name = (host.split(".").at(-2) ?? host).replace(/\W/g, "_");
  const responses = host === "api.stripe.com" ? "preset: stripe" : 'respond: { "POST /*": { status: 200, body: {} } }';
  return dependencyLine(name, `host: ${JSON.stringify(host)}, ${responses}`);
}

/**
 * Removes the effects that an operation reversed, such as a charge and its refund after an error. `isUsual` returns
 * true for calls that a fault-free operation also makes. Those do not count as reversals.
 */
export function standingCalls(
  calls: readonly OutboundCall[],
  isUsual: (call: OutboundCall) => boolean,
): readonly OutboundCall[] {
  const undoing = calls.filter((call) => call.undoes !== undefined && !isUsual(call));
  const undone = new Set([...undoing.map(({ undoes }) => undoes), ...undoing.map(({ id }) => id)]);
  return calls.filter(({ id }) => id === undefined || !undone.has(id));
}

export const CALL_RESULTS: Readonly<Record<OutboundResult, CallResult>> = {
  executed: "charged",
  replayed: "replayed",
  declined: "declined",
  refused: "failed",
  mismatch: "mismatch",
  "in-flight": "in-flight",
  failed: "failed",
  read: "found",
  undeclared: "failed",
};

/** Returns the report's label for a call's result. An executed call is labelled `charged` only if it is a charge. */
export function resultWordOf({ noun, result, status }: OutboundCall): CallResult | "executed" {
  return status ?? (result === "executed" && noun !== "charge" ? result : CALL_RESULTS[result]);
}
