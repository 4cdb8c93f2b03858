/**
 * Finds leads about the variables that `init` left unset or generated. A change is kept only if the service gets
 * further with it.
 */
import { escaped } from "../../core/escaped.ts";
import { type Failure, gotServerError, isUnauthorized } from "../../core/fail.ts";
import { mainErrorIn } from "../../environment/process/log-errors.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { isMadeUp } from "../journeys/journey-variables.ts";
import { FailedTest } from "../journeys/test-run.ts";
import { unansweredOf } from "../operations/unanswered.ts";
import { offeredChoice } from "../project/settings/choices.ts";
import { ANY_TEXT } from "../project/settings/env-values.ts";
import { partyOf } from "../project/settings/outside-keys.ts";
import { isProviderKey, type Variable } from "../project/settings/variables.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Service } from "../start/service.ts";
import { isSameError } from "./first-error.ts";
import { type Change, causesOf, changed, type Lead, withVariables } from "./lead.ts";
import { errorsOf, namesVariable } from "./named-cause.ts";

/** With up to this many addresses, each is tried alone, so that the file enables no other feature. */
const SINGLE_TRIES_MAX = 3;
const NO_ADDRESS = /\b(UR[LI]|address|endpoint|host|protocol)\b|ERR_INVALID_URL|MissingSchema/i;
const WRONG_SECRET = /signature|secret|\bCORS\b|\borigin\b/i;
const SWITCHED_OFF = /disabled|not enabled|(switched|turned) off/i;

/** Replaces a made-up value by one that the error offers. */
export function choiceLeads(failure: Failure, given: Given): readonly Lead[] {
  const choices = Object.entries(mapIn(given.place, ["start", "env"])).flatMap(([name, guess]) => {
    const value = String(guess).startsWith(ANY_TEXT) ? offeredChoice(name, errorsOf(failure)) : undefined;
    return value === undefined ? [] : { name, value };
  });
  return choices.length === 0 ? [] : [{ subject: `choice of ${namesOf(choices)}`, changes: adding(given, choices) }];
}

/** Proposes to set the withheld variables that the error names. */
export function withheldLeads(failure: Failure, given: Given, service: Service): readonly Lead[] {
  const unset = unsetOf(failure, given, service);
  const named = unset.filter(({ name }) => namesVariable(errorsOf(failure), name));
  if (named.length === 0) return [];
  // A validator may report only one missing setting per start. So also add the other values from the project's sample
  // file.
  const isValidated = failure.service?.at !== "request" && !testOf(failure) && named.some(({ isCopied }) => isCopied);
  const added = unset.filter((one) => named.includes(one) || (isValidated && one.isCopied));
  const isUnsolved = (next: Failure) =>
    next.headline === failure.headline &&
    isSameError(next, failure) &&
    named.some(({ name }) => namesVariable(errorsOf(next), name));
  return [{ subject: `withheld ${namesOf(named)}`, changes: adding(given, added), isUnsolved }];
}

/**
 * The leads for an error that names only a kind of cause: a refused credential, a disabled route, or a missing address.
 */
export function variableLeads(failure: Failure, given: Given, service: Service): readonly Lead[] {
  const [test, unset] = [testOf(failure), unsetOf(failure, given, service)];
  const error = `${failure.refusal?.shown ?? ""}\n${mainErrorIn(errorsOf(failure)) ?? ""}`;
  const isOfSecret = isUnauthorized(failure) || WRONG_SECRET.test(error);
  const isOff = failure.refusal?.status === 404 || SWITCHED_OFF.test(error);
  // A background job may fail because an address is missing. The test then sees only that the job's result is missing.
  const lacksAddress = test ? test.requests.length > 0 : gotServerError(failure) || NO_ADDRESS.test(error);
  // A provider's library reports a missing key without the name of the variable.
  const keys = unset.filter((one) => isProviderKey(one.name) && !service.optional?.includes(one));
  const lacksKey = isOfSecret || gotServerError(failure) || /key\b|token|credential/i.test(error);
  const words = errorsOf(failure)
    .toLowerCase()
    .split(/[\W_]+/);
  const changes = [
    ...(test && isOfSecret ? withoutMadeUp(given, service) : []),
    ...adding(
      given,
      unset.filter((one) => (one.isCopied ? isOff : isOfSecret && isMadeUp(one) && !isProviderKey(one.name))),
    ),
    ...(lacksAddress ? withMocks(given, unset) : []),
    ...adding(
      given,
      keys.filter(({ name }) => lacksKey || words.includes(partyOf(name))),
    ),
  ];
  // A new unanswered call counts as progress, because it shows that the service uses the added mock.
  const isUnsolved = (next: Failure) =>
    !(unansweredOf(next) && !unansweredOf(failure)) && (test !== undefined || !testOf(next));
  return changes.length === 0
    ? []
    : [{ subject: `${test ? "test" : "start"} without ${namesOf(unset)}`, changes, isUnsolved }];
}

/**
 * Lists the unset variables for the user, who may know a cause that the error does not name. Optional features have a
 * separate note.
 */
export function withheldText(failure: Failure, given: Given, service: Service): string {
  const unset = unsetOf(failure, given, service).filter((one) => !service.optional?.includes(one));
  return unset.length === 0
    ? ""
    : `init has not set ${escaped(namesOf(unset))}. If the service needs one of them, add it with --env\n`;
}

/** Adds mocks for unset addresses, each together with its provider's key. */
function withMocks(given: Given, unset: readonly Variable[]): readonly Change[] {
  const groups = unset
    .filter(({ value }) => value.includes("${dependency."))
    .map((address) => [
      address,
      ...unset.filter(({ name }) => isProviderKey(name) && partyOf(name) === partyOf(address.name)),
    ]);
  const singles = groups.length > 1 && groups.length <= SINGLE_TRIES_MAX ? groups : [];
  return [...singles, groups.flat()].flatMap((group) => adding(given, group));
}

function withoutMadeUp(given: Given, { variables }: Service): readonly Change[] {
  const start = mapIn(given.place, ["start"]);
  const before = mapIn(start, ["env"]);
  const removed = variables.filter(
    (one) => isMadeUp(one) && before[one.name] === one.value && !(one.name in (given.chosen?.env ?? {})),
  );
  const env = Object.fromEntries(Object.entries(before).filter(([name]) => !removed.some((one) => one.name === name)));
  return removed.length === 0 ? [] : [changed(given, `without ${namesOf(removed)}`, { ...start, env }, "")];
}

function adding(given: Given, variables: readonly Variable[]): readonly Change[] {
  const more = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  return variables.length === 0 ? [] : [withVariables(given, namesOf(variables), more, "it failed without this")];
}

function unsetOf(failure: Failure, { place }: Given, { withheld = [] }: Service): readonly Variable[] {
  if (failure.step === "install" || (failure.code === "usage" && !failure.refusal)) return [];
  return withheld.filter(({ name }) => !(name in mapIn(place, ["start", "env"])));
}

function testOf(failure: Failure): FailedTest | undefined {
  return causesOf(failure).find((one) => one instanceof FailedTest);
}

function namesOf(variables: readonly Variable[]): string {
  return variables.map(({ name }) => name).join(", ");
}
