/** Records the source of a run's target in its replay settings, and gets the target from that source again. */

import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { isHonoured, withoutPassword } from "../../http/curl/curl-access.ts";
import type { DirectSource, Source } from "../../model/run/replay-settings.ts";
import { REDACTED, redacted, secretsOf, withoutEnvironment } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { connectionWords } from "../../report/failures/curl.ts";
import { chosenTarget } from "./chosen-target.ts";
import type { DirectOptions } from "./direct-options.ts";
import { directTarget } from "./direct-target.ts";
import { REFERENCE_FILE } from "./targets.ts";

export function sourceOf({ file }: DescribedTarget, path: string | undefined, options: DirectOptions): Source {
  const { rateLimit, effects, maxObjects } = options;
  if (options.url === undefined) return { kind: "file", path: path ?? null, ...(rateLimit && { rateLimit }) };
  const key = file.contract.key?.placement;
  const secrets = secretsOf(file);
  const isPublic = (text: string): boolean => redacted(text, secrets) === text;
  const { url, request = "", body = null, success = null, outcome = [], contract = null } = options;
  const keepsUrl = url.every(isPublic);
  const keepsBody = body === null || isPublic(body);
  const connection = options.connection?.filter(isHonoured).map(withoutPassword) ?? [];
  return {
    kind: "direct",
    urls: keepsUrl ? [...url] : [],
    request: withoutQuerySecrets(request, secrets),
    body: keepsBody ? body : null,
    success: success && [...success],
    outcome: [...outcome],
    contract,
    ...(effects && { effects: withoutQuerySecrets(effects, secrets) }),
    ...(options.responsesOnly && { responsesOnly: true }),
    ...(rateLimit && { rateLimit }),
    ...(maxObjects && { maxObjects }),
    ...(options.volatile && { volatile: [...options.volatile] }),
    ...(connection.length > 0 && { connection }),
    ...(key && { placesKey: true }),
    ...(key && "header" in key && { keyHeader: `${key.header}: ${key.quoted ? '"${key}"' : "${key}"}` }),
    headers: Object.keys(Object.values(file.callers)[0]?.headers ?? {}),
    ...(options.otherUser && { otherUser: options.otherUser.map(headerNameOf) }),
    ...(options.otherCredential && { otherCredential: options.otherCredential.map(headerNameOf) }),
    ...(options.otherRequest && { otherRequest: withoutQuerySecrets(options.otherRequest, secrets) }),
    ...(options.invalid && { invalid: redacted(options.invalid, secrets) }),
    ...(options.otherQuery && { otherQuery: redacted(options.otherQuery, secrets) }),
    withheld: [...(keepsUrl ? [] : (["url"] as const)), ...(keepsBody ? [] : (["body"] as const))],
  };
}

/**
 * Redacts header secrets only in the query. The value of a harmless header, such as a tenant, may also be part of the
 * path.
 */
function withoutQuerySecrets(line: string, secrets: readonly string[]): string {
  return withoutEnvironment(line).replace(/\?.*/s, (query) => redacted(query, secrets));
}

/** The arguments that describe the target again. `…` stands for secrets, which the user has to fill in. */
export function sourceArguments(source: Source): readonly string[] {
  const flag = (name: string, value: string | number | undefined) => (value === undefined ? [] : [name, String(value)]);
  const rate = flag("--rate-limit", source.rateLimit);
  if (source.kind === "file") return [source.path ?? "reference", ...rate];
  const { urls, request, body, success, outcome, contract, withheld } = source;
  return [
    ...(withheld.includes("url") ? ["--url", "…"] : urls.flatMap((url) => ["--url", url])),
    ...["--request", request],
    ...(withheld.includes("body") ? ["--body", "…"] : body === null ? [] : ["--body", body]),
    ...(success === null ? [] : ["--success", success.join(",")]),
    ...(outcome.length === 0 ? [] : ["--outcome", outcome.join(",")]),
    ...(contract === null ? [] : ["--contract", contract]),
    ...flag("--volatile", source.volatile?.join(",")),
    ...flag("--curl", connectionCommand(source)),
    ...flag("--effects", source.effects),
    ...(source.responsesOnly ? ["--responses-only"] : []),
    ...flag("--other-request", source.otherRequest),
    ...flag("--invalid", source.invalid),
    ...flag("--other-query", source.otherQuery),
    ...rate,
    ...flag("--max-objects", source.maxObjects),
    ...flag("--header", source.keyHeader),
    ...headerArguments(source),
  ];
}

/** Only a curl command can hold these options. The other flags replace its request. */
function connectionCommand({ connection, urls: [url = "…"] }: DirectSource): string | undefined {
  return connection && ["curl", shellWord(url), ...connectionWords(connection)].join(" ");
}

export function headerArguments({ headers, otherUser = [], otherCredential = [] }: DirectSource): readonly string[] {
  return [
    ...headers.flatMap((name) => ["--header", `${name}: …`]),
    ...otherUser.flatMap((name) => ["--other-user", `${name}: …`]),
    ...otherCredential.flatMap((name) => ["--other-credential", `${name}: …`]),
  ];
}

function headerNameOf(line: string): string {
  return line.slice(0, Math.max(0, line.indexOf(":"))).toLowerCase();
}

/** What the user must give a replay again, since a report contains no secrets. */
export type GivenAgain = Pick<DirectOptions, "url" | "body" | "header" | "otherUser" | "otherCredential">;

/** Reads the target of an earlier run again. It may have changed since then. */
export function targetAgain(source: Source, again: GivenAgain): Promise<DescribedTarget> {
  return source.kind === "file" ? fileAgain(source, again) : directAgain(source, again);
}

async function fileAgain(
  { path, rateLimit }: Extract<Source, { kind: "file" }>,
  again: GivenAgain,
): Promise<DescribedTarget> {
  const [given] = Object.keys(again).filter((name) => again[name as keyof GivenAgain] !== undefined);
  if (given === undefined) return chosenTarget(path ?? REFERENCE_FILE, rateLimit ? { rateLimit } : {});
  throw new Failure("usage", `found --${given}, expected it only for a run with --url: this run read a target file`);
}

async function directAgain(
  source: DirectSource,
  { url, body, header = [], otherUser, otherCredential }: GivenAgain,
): Promise<DescribedTarget> {
  const given = { url, body };
  const missing = source.withheld.filter((name) => given[name] === undefined);
  const lacking = (flag: string, names: readonly string[] = [], lines: readonly string[] = []) =>
    names.flatMap((name) => (lines.map(headerNameOf).includes(name.toLowerCase()) ? [] : `${flag} '${name}: …'`));
  const missingHeaders = [
    ...lacking("--header", source.headers, header),
    ...lacking("--other-user", source.otherUser, otherUser),
    ...lacking("--other-credential", source.otherCredential, otherCredential),
  ];
  if (missing.length > 0 || missingHeaders.length > 0) {
    const options = [...missing.map((name) => `--${name} '…'`), ...missingHeaders];
    throw new Failure("usage", `a report contains no secrets. Give these again, as in the run: ${options.join(" ")}`);
  }
  const { effects, rateLimit, maxObjects, keyHeader, volatile, connection = [] } = source;
  if (connection.some(({ value }) => value.includes(REDACTED)))
    throw new Failure(
      "usage",
      "--curl had the password of a certificate or a proxy, which a report does not contain. Repeat the run, or write the password there as ${env:NAME}",
    );
  if (`${source.request}${effects}${source.otherRequest}`.includes(REDACTED))
    throw new Failure(
      "usage",
      "--request or --effects had a secret, which a report does not contain. Repeat the run, or write the secret there as ${env:NAME}",
    );
  const bodyAgain = body ?? source.body;
  return directTarget({
    url: url ?? source.urls,
    request: source.request,
    outcome: source.outcome,
    connection,
    ...(volatile && { volatile }),
    header: keyHeader ? [...header, keyHeader] : header,
    ...(source.otherUser && otherUser && { otherUser }),
    ...(source.otherCredential && otherCredential && { otherCredential }),
    ...(source.otherRequest && { otherRequest: source.otherRequest }),
    ...(source.invalid && { invalid: source.invalid }),
    ...(source.otherQuery && { otherQuery: source.otherQuery }),
    // Without a list, the responses proved the failure. So they also show whether it is fixed.
    ...(effects ? { effects } : { responsesOnly: true }),
    ...(rateLimit && { rateLimit }),
    ...(maxObjects && { maxObjects }),
    ...(bodyAgain !== null && { body: bodyAgain }),
    ...(source.success && { success: source.success }),
    ...(source.contract !== null && { contract: source.contract }),
  });
}
