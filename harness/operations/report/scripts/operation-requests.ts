/** Turns the attempts of an operation into the requests of a script, with new keys and with variables for the secrets. */

import { snakeCased } from "../../../core/snake-cased.ts";
import type { RunFacts } from "../../../model/run/event.ts";
import type { Recorded } from "../../../model/run/history.ts";
import { asLiteral, type NoScript, type ScriptRequest, type ScriptRequests } from "../../../model/run/script-plan.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { REDACTED } from "../../../model/target/secrets.ts";
import { variableOf } from "../../../report/failures/curl.ts";

/** Matches a `[redacted]` value, with the field name before it if there is one. */
const HIDDEN = /(?:\b(\w{1,64})(=|": ?"))?\[redacted\]/g;
/** A larger body would make the script unreadable. */
const BODY_CHARACTERS_MAX = 8 * 1024;
/**
 * The minimum length of a key that the script replaces with a fresh one. A shorter key could match other text by
 * chance.
 */
const KEY_CHARACTERS_MIN = 6;

/** With `readsList`, the script also reads the list endpoint of `--effects`, to count the objects that it created. */
export function operationRequests(
  steps: readonly (readonly Recorded[])[],
  run: RunFacts,
  readsList: boolean,
): ScriptRequests | NoScript {
  const attempts = steps.flat().map(({ attempt }) => attempt);
  const [first] = attempts;
  if (!first || attempts.some(({ request }) => !request.path.startsWith("/") || request.method === "PUBLISH"))
    return { whyNot: "a script sends only HTTP requests" };
  if (attempts.some(({ endpoint }) => run.endpoints[endpoint]?.hasSetup))
    return { whyNot: "a script cannot repeat the setup of this request" };
  if (Object.keys(first.request.headers).some((name) => /signature|hmac/.test(name)))
    return { whyNot: "a script cannot sign this request" };
  if (attempts.some(({ request }) => request.body.length > BODY_CHARACTERS_MAX))
    return { whyNot: "this failure needs an upload" };
  const keys = [...new Set(attempts.flatMap(({ key }) => key ?? []))];
  if (keys.length > 1) return { whyNot: "this failure depends on the exact text of several keys" };
  const texts = [...new Set([...attempts.map(({ reference }) => reference), ...keys])];
  const fresh = texts
    .map((text, at) => [at === 0 ? "marker" : `key${at}`, text] as const)
    .filter(([, text]) => text.length >= KEY_CHARACTERS_MIN)
    .sort(([, one], [, other]) => other.length - one.length);
  const secrets = new Set<string>();
  const secret = (name: string): string => {
    secrets.add(name);
    return `{{${name}}}`;
  };
  const template = (text: string): string =>
    fresh
      .reduce(
        (rest, [name, one]) => rest.replaceAll(one, `{{${name}}}`).replaceAll(encodeURIComponent(one), `{{${name}}}`),
        asLiteral(text),
      )
      .replace(
        HIDDEN,
        (_, name = "", sign = "") => name + sign + secret(`TEST_${snakeCased(name || "secret").toUpperCase()}`),
      );
  const requestOf = ({ request: { method, path, headers, body }, caller, credential }: Attempt): ScriptRequest => {
    const user = credential === undefined ? caller : `${caller}_${credential + 2}`;
    const pairs = Object.entries({ ...headers, ...usualFor(headers, caller) }).map(([name, value]) => [
      name,
      value === `[${caller}]` || value.includes(REDACTED) ? secret(variableOf(user, name)) : template(value),
    ]);
    return { method, path: template(path), headers: Object.fromEntries(pairs), body: template(body) };
  };
  const textOf = (attempt: Attempt): string => JSON.stringify(requestOf(attempt));
  const distinct = new Map(attempts.map((one) => [textOf(one), requestOf(one)]));
  const reads = readsList ? listRequests(run, requestOf(first), template) : [];
  return {
    secrets: [...secrets],
    // The script randomises the letters and digits at the end of each key. Replacing dashes makes that part long enough
    // to avoid collisions between runs.
    keys: Object.fromEntries(fresh.map(([name, text]) => [name, text.replace(/[\w-]{6,12}$/, withoutDashes)])),
    names: {},
    setup: [],
    requests: [...distinct.values()],
    steps: steps.map((step) => step.map(({ attempt }) => [...distinct.keys()].indexOf(textOf(attempt)))),
    reads,
  };
}

/**
 * Supplies defaults for standard headers. The history redacts all of a caller's headers, but these are not secret and
 * need no environment variable.
 */
function usualFor(headers: Attempt["request"]["headers"], caller: string): Record<string, string> {
  const usual = { accept: "application/json, */*", "accept-encoding": "identity", "user-agent": "node" };
  return Object.fromEntries(Object.entries(usual).filter(([name]) => headers[name] === `[${caller}]`));
}

function withoutDashes(text: string): string {
  return text.replace(/[-_]/g, "a");
}

function listRequests({ recipe }: RunFacts, write: ScriptRequest, template: (text: string) => string): ScriptRequest[] {
  const [, path] = (recipe?.source.kind === "direct" && /^(?:GET +)?(\/\S*)$/.exec(recipe.source.effects ?? "")) || [];
  if (path === undefined) return [];
  const headers = Object.entries(write.headers).filter(([name]) => !/^content-|idempot/.test(name));
  return [{ method: "GET", path: template(path), headers: Object.fromEntries(headers) }];
}
