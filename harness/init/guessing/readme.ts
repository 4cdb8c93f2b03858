/** Adds the routes from the README to the user's curl line. These requests go only to a service that `init` starts. */
import { Failure } from "../../core/fail.ts";
import { withoutCredentials } from "../../http/curl/credentials.ts";
import { curlRequest, curlUrl } from "../../http/curl/curl-request.ts";
import { isCredentialHeader } from "../../http/samples/key-place.ts";
import { isLoginPath } from "../../http/samples/route-words.ts";
import type { Candidate, Sample, Written } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import { callerHeaders, givenCandidate } from "../../operations/detect/given-request.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { InitSource } from "../operations/choices.ts";
import { envAssignments } from "../project/settings/env-files.ts";
import type { Given } from "../proposal/proposal.ts";
import { hasMessageId, isWebhookRoute } from "../webhooks/payload.ts";

/** Matches a curl command, up to the first line break that is neither inside quotes nor after a backslash. */
const CURL = /^[ \t]*(?:\$ )?(curl (?:'[^']*'|"(?:\\[\s\S]|[^"\\])*"|\\[\s\S]|[^\n'"\\])*)/gm;
/** Matches a curl option that reads a local file, such as `-d @body.json`. */
const READS_A_FILE = /\s(-[bdH]|--[\w-]+)[\s=]*["']?\w*@|\s(-b|--cookie)\b/;
const DESTRUCTIVE = /\b(delete|remove|destroy|purge|reset|clear|drop|wipe|shutdown|log-?out|revoke)\b/i;
/** Limits the routes taken from the README, because each slows down `init` and later runs. */
const FURTHER_MAX = 5;

/** `source` comes from a curl line. Sorts its requests and the README's requests into operations and webhooks. */
export function withReadme(source: InitSource, given: Given, files: ProjectFiles): InitSource {
  const { origin, candidates } = source;
  if (origin === null || !("start" in given.place)) return source;
  const env = mapIn(given.place, ["start", "env"]);
  const hasOwn = candidates.some(({ own }) => own !== undefined);
  const ofCaller = mapIn(source.caller, ["headers"]);
  const isReceiver = ({ own, isKeyAssumed, samples: [one] }: Candidate): boolean =>
    own === undefined && isKeyAssumed === true && isWebhookRoute(one) && hasMessageId(one, files);
  const named = candidates.map((one) => {
    if (one.own !== undefined) return one;
    if (isReceiver(one)) return withHeaders(one, withTestSecrets(ofCaller, files, env));
    return hasOwn ? { ...one, isFurther: true, keyless: { setups: [] } } : one;
  });
  const documented = (hasOwn ? [] : curlLinesIn(files, origin)).flatMap((sample) => {
    const one = orNothing(() => givenCandidate(sample, null));
    if (one === undefined) return [];
    const headers = Object.entries(withTestSecrets(callerHeaders(sample.headers, one.key), files, env));
    // Drops headers that the caller already has, and all credentials except the ones that `init` generated.
    const isKept = ([name, value]: [string, string]): boolean =>
      (isReceiver(one) || !(name in ofCaller)) && (!isCredentialHeader(name) || value !== sample.headers[name]);
    const further = { ...one, isNamed: false, isGuess: one.isKeyAssumed === true, isFurther: true };
    return withHeaders({ ...further, keyless: { setups: [] } }, Object.fromEntries(headers.filter(isKept)));
  });
  const all = [...named, ...documented]
    .filter((one, index, list) => one.own || !list.slice(0, index).some((other) => isSameRoute(other, one)))
    .slice(0, named.length + FURTHER_MAX);
  const nameOf = (one: Candidate): string =>
    all.some((other) => other !== one && other.name === one.name) ? `${one.name}-webhook` : one.name;
  const webhooks = all.filter(isReceiver).map((one) => ({ ...one, name: nameOf(one) }));
  const notes = JSON.stringify(webhooks).includes("${env:") ? source.notes : [];
  // If the user's curl line is a webhook, its headers belong to the sender, so the caller gets none.
  const ofSender = webhooks.some(({ isNamed }) => isNamed) && { caller: { headers: {} }, notes };
  return { ...source, ...ofSender, candidates: all, webhooks };
}

/** The writing curl commands in the README that have the same origin as the user's curl line. */
function curlLinesIn(files: ProjectFiles, origin: string): readonly Sample[] {
  const text = files.paths.filter((path) => /^readme(\.\w+)?$/i.test(path)).map((path) => files.text(path));
  return [...text.join("\n").replaceAll("\r\n", "\n").matchAll(CURL)].flatMap(([, line = ""]) => {
    // Skips a line with a variable, which would take a value from the user's shell. Variables in headers are removed
    // later.
    const hasVariable = line.replaceAll(/(-H|--header) +("[^"]*"|'[^']*')/g, "").includes("$");
    if (READS_A_FILE.test(line) || hasVariable || orNothing(() => curlUrl([line]).origin) !== origin) return [];
    const sample = orNothing(() => curlRequest([line]).sample);
    if (sample === undefined || !/^(POST|PUT|PATCH)$/.test(sample.method)) return [];
    const hasSecret = withoutCredentials({ ...sample, headers: {} }, {}).moved.length > 0;
    if (hasSecret || isLoginPath(sample.path) || DESTRUCTIVE.test(sample.path.replaceAll("_", "-"))) return [];
    const headers = Object.entries(sample.headers).map(([name, value]) => [name, value.replaceAll("${env:", "${")]);
    return { ...sample, headers: Object.fromEntries(headers) };
  });
}

/**
 * Replaces credentials in the headers with the values in `env`. The service runs with test secrets from `init`, so the
 * values in its env files do not work.
 */
function withTestSecrets(headers: Written, files: ProjectFiles, env: Written): Headers {
  const assignments = envAssignments(files, [], "");
  const entries = Object.entries(headers).flatMap(([name, text]) => {
    const [, scheme = "", secret = ""] = /^(\w+ )?(.*)$/s.exec(String(text)) ?? [];
    const [, moved, variable] = /^\$\{(?:env:(\w+)|(\w+))\}$/.exec(secret) ?? [];
    const shown = moved === undefined ? secret : process.env[moved];
    const own = env[assignments.find(({ value }) => value === shown)?.name ?? variable ?? moved ?? ""];
    if (isCredentialHeader(name) && typeof own === "string") return [[name, `${scheme}${own}`]];
    return /\$\{(?!env:)/.test(String(text)) ? [] : [[name, String(text)]];
  });
  return Object.fromEntries(entries);
}

function withHeaders({ samples: [sample], ...candidate }: Candidate, headers: Headers): Candidate {
  return { ...candidate, samples: [{ ...sample, headers: { ...sample.headers, ...headers } }] };
}

function isSameRoute(one: Candidate, other: Candidate): boolean {
  const [parts = [], others = []] = [one, other].map(({ line }) => line.split("/"));
  const isSame = (part: string, index: number): boolean =>
    part === others[index] || part.includes("${") || [part, others[index] ?? ""].every((text) => /\d/.test(text));
  return parts.length === others.length && parts.every(isSame);
}

/** Returns undefined if parsing fails, because a command in a README may be incomplete. */
function orNothing<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof Failure) return undefined;
    throw error;
  }
}
