/**
 * Finds leads about the variables that `init` left unset or generated. A change is kept only if the service gets
 * further with it.
 */
import { escaped } from "../../core/escaped.ts";
import { type Failure, isUnauthorized } from "../../core/fail.ts";
import { mainErrorIn } from "../../service/process/log-errors.ts";
import { COMPLAINT } from "../../service/start/blamed-variables.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { isMadeUp } from "../journeys/journey-variables.ts";
import { offeredChoice } from "../project/settings/choices.ts";
import { ANY_TEXT } from "../project/settings/env-values.ts";
import { partyOf } from "../project/settings/outside-keys.ts";
import { isProviderKey, type Variable } from "../project/settings/variables.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Service } from "../start/service.ts";
import { isSameError } from "./first-error.ts";
import { type Change, changed, type Lead, testOf, withVariables } from "./lead.ts";
import { errorsOf, namesVariable } from "./named-cause.ts";
import { unansweredOf } from "./unanswered.ts";

const NO_ADDRESS =
  /\b(invalid|missing|parse|empty|no) (base )?UR[LI]\b|\b(UR[LI]|endpoint) (is )?(missing|required|not (set|configured))|unsupported ?protocol|ERR_INVALID_URL|MissingSchema/i;
const NO_KEY = /api.?key|client.?secret|access.?token|credential/i;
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
 * Proposes fixes for an error that describes a variable without naming it: a rejected secret, a disabled feature, or a
 * provider's missing address or key.
 */
export function variableLeads(failure: Failure, given: Given, service: Service): readonly Lead[] {
  const [test, unset] = [testOf(failure), unsetOf(failure, given, service)];
  const error = `${failure.refusal?.shown ?? ""}\n${mainErrorIn(errorsOf(failure)) ?? ""}`;
  const isOfSecret = isUnauthorized(failure) || WRONG_SECRET.test(error);
  const isMissing = COMPLAINT.test(error);
  const [words, trace] = [wordsOf(error), wordsOf(errorsOf(failure))];
  /**
   * Picks the variables that the error is about. `namesKind` means that the error is vague, such as "missing URL". A
   * single variable in `all` is then picked. Among several, the stack trace decides: `openai` picks `OPENAI_URL`.
   * Without `namesKind`, the error message itself must name the provider, and say that something is missing.
   */
  const meant = (all: readonly Variable[], namesKind: boolean) =>
    all.filter(({ name }) =>
      namesKind ? all.length === 1 || trace.includes(partyOf(name)) : isMissing && words.includes(partyOf(name)),
    );
  const keys = unset.filter(({ name }) => isProviderKey(name));
  const addresses = meant(
    unset.filter(({ value }) => value.includes("${dependency.")),
    NO_ADDRESS.test(error),
  );
  const theirKeys = keys.filter((key) => addresses.some(({ name }) => partyOf(name) === partyOf(key.name)));
  const isSwitchedOff = ({ name }: Variable) =>
    SWITCHED_OFF.test(error) && wordsOf(name).some((word) => !/^(en|dis)able/.test(word) && words.includes(word));
  const changes = [
    ...(test && isOfSecret ? withoutMadeUp(given, service) : []),
    ...adding(
      given,
      unset.filter((one) => (one.isCopied ? isSwitchedOff(one) : isOfSecret && isMadeUp(one) && !keys.includes(one))),
    ),
    ...adding(given, [...addresses, ...theirKeys]),
    ...adding(
      given,
      meant(
        keys.filter((one) => !service.optional?.includes(one)),
        NO_KEY.test(error),
      ),
    ),
  ];
  // A new unanswered call counts as progress, because it shows that the service uses the added mock.
  const callsMock = (next: Failure) => unansweredOf(next) && !unansweredOf(failure);
  const passesLogin = (next: Failure) => isUnauthorized(failure) && testOf(next) && !isUnauthorized(next);
  const isUnsolved = (next: Failure) => !callsMock(next) && !passesLogin(next) && (test !== undefined || !testOf(next));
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

function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().split(/[\W_]+/);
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

function namesOf(variables: readonly Variable[]): string {
  return variables.map(({ name }) => name).join(", ");
}
