/**
 * Takes back an address that `init` invented, if it breaks the service. Such an address also keeps the service from real
 * servers, so these changes need the sandbox.
 */
import type { Failure } from "../../core/fail.ts";
import { namesIn } from "../../core/placeholder.ts";
import { shellWord } from "../../core/shell-word.ts";
import { ranked } from "../../http/samples/sample.ts";
import { sandboxProblem } from "../../service/sandbox/availability.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { NO_HOST } from "../project/settings/env-values.ts";
import type { Variable } from "../project/settings/variables.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Service } from "../start/service.ts";
import { isInherited, isProposed } from "./guesses.ts";
import { type Change, type Lead, testOf, withVariables } from "./lead.ts";
import { errorsOf, namesVariable } from "./named-cause.ts";

const UNKNOWN_HOST =
  /(ENOTFOUND|EAI_AGAIN|lookup) unset\.invalid|Name or service not known|nodename nor|name resolution/;
const WANTS_BOOLEAN = /\bbool|ParseBool|\btrue\b.{1,12}\bfalse\b/i;
/** Limits the tries, because each needs a start of the service. */
const TRIES_MAX = 3;

/** `whyNoSandbox` resolves to null if this machine has a sandbox. */
export async function addressLeads(
  failure: Failure,
  given: Given,
  service: Service,
  whyNoSandbox = sandboxProblem,
): Promise<readonly Lead[]> {
  const invented = service.variables.filter(
    ({ name, value }) =>
      (value.includes(NO_HOST) || mockIn(value) !== undefined) && isProposed(given, ["env", name], value),
  );
  // Without its variable, the service would get the developer's value.
  const removable = invented.filter(
    (one) => !isInherited(one, service) && !given.chosen?.mocks?.includes(mockIn(one.value) ?? ""),
  );
  const leads = [
    ownHostLead(failure, given, invented),
    switchLead(failure, given, removable),
    standInLead(failure, given, removable, service.project.files),
  ].filter(({ changes }) => changes.length > 0);
  const mayTry = leads.length > 0 && valueIn(given.place, ["start", "sandbox"]) === true;
  return mayTry && (await whyNoSandbox()) === null ? leads : [];
}

/** A service that cannot start without resolving a host may want to listen there. */
function ownHostLead(failure: Failure, given: Given, invented: readonly Variable[]): Lead {
  const isUnknown = failure.service?.at === "start" && UNKNOWN_HOST.test(errorsOf(failure));
  const hosts = invented.filter(({ value }) => value === NO_HOST && isUnknown);
  const changes = ranked(hosts, ({ name }) => Number(!/HTTP|BIND|LISTEN|SERVER/.test(name)))
    .slice(0, TRIES_MAX)
    .map(({ name }) => withVariables(given, `${name}=127.0.0.1`, { [name]: "127.0.0.1" }, "the service listens there"));
  // If the service connects to that host, it is not its own.
  const isUnsolved = (next: Failure) => next.blocks.length > 0 || /refused/i.test(errorsOf(next));
  return { subject: "own host", changes, isUnsolved };
}

/** A name such as `ALLOW_INSECURE_URL` may hold a boolean. */
function switchLead(failure: Failure, given: Given, removable: readonly Variable[]): Lead {
  const errors = errorsOf(failure);
  const switches = removable.filter(({ name }) => namesVariable(errors, name) && WANTS_BOOLEAN.test(errors));
  const changes = switches.map((one) => without(given, [one], `${one.name} is a boolean, so the file does not set it`));
  return { subject: `boolean ${switches.map(({ name }) => name).join(", ")}`, changes, isRetraction: true };
}

/**
 * If a guessed response breaks the test, the service may have a stand-in of its own, which it uses while the variable is
 * unset. Only a passing test keeps this change, because a mock lets a run test more.
 */
function standInLead(failure: Failure, given: Given, removable: readonly Variable[], files: ProjectFiles): Lead {
  const isGuess = ({ value }: Variable) => "respond" in mapIn(given.place, ["dependencies", mockIn(value) ?? ""]);
  const found = testOf(failure)?.hasAdvice ? removable.filter((one) => isGuess(one) && computes(one, files)) : [];
  const sets = [...found.slice(0, TRIES_MAX).map((one) => [one]), ...(found.length > 1 ? [found] : [])];
  const changes = sets.map((set) => {
    const names = set.map(({ name }) => name).join(" and ");
    const options = set.map(({ name, value }) => `--env ${shellWord(`${name}=${value}`)}`).join(" ");
    const note = `the test failed with the guessed responses of a mock, so the file does not set ${names}, and the service uses its own stand-in. A run neither counts nor disturbs those calls. To test them, run init with ${options}, and write the real responses`;
    return without(given, set, note);
  });
  return { subject: "own stand-in", why: "a guessed response broke the test", changes, isUnsolved: () => true };
}

/** Whether the code computes an address for the unset variable, as in `env.BANK_URL ||= await startFakeBank()`. */
function computes({ name }: Variable, files: ProjectFiles): boolean {
  const variable = name.replaceAll(/\W/g, ".");
  const ways = [
    `\\benv(iron)?(\\.|\\[["'])${variable}(["']\\])? *(\\|\\||\\?\\?)?=(?!=)`,
    `\\b(setdefault|Setenv)\\(["']${variable}["']`,
    `\\b${variable}["'\\])]* *(\\|\\||\\?\\?|or ) *\\(?(await )?[\\w.]+\\(`,
  ];
  return files.find(new RegExp(`(${ways.join("|")})(?!.*https://)`)) !== undefined;
}

/** Removes the variables, and each mock that only they name. */
function without(given: Given, variables: readonly Variable[], note: string): Change {
  const names = variables.map(({ name }) => name);
  const { dependencies: _, ...rest } = given.place;
  const env = Object.entries(mapIn(given.place, ["start", "env"])).filter(([name]) => !names.includes(name));
  const start = { ...mapIn(given.place, ["start"]), env: Object.fromEntries(env) };
  const used = namesIn(JSON.stringify(start)).map((name) => name.split(".")[1]);
  const kept = Object.entries(mapIn(given.place, ["dependencies"])).filter(
    ([name]) => used.includes(name) || !variables.some(({ value }) => mockIn(value) === name),
  );
  const place = { ...rest, start, ...(kept.length > 0 && { dependencies: Object.fromEntries(kept) }) };
  return { title: `without ${names.join(", ")}`, given: { ...given, place, notes: [...(given.notes ?? []), note] } };
}

function mockIn(value: string): string | undefined {
  return /\$\{dependency\.(\w+)/.exec(value)?.[1];
}
