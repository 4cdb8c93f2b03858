/** Records the source of a run's target in its replay settings, and gets the target from that source again. */
import { Failure } from "../../core/fail.ts";
import type { DirectSource, Source } from "../../model/run/replay-settings.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { chosenTarget } from "./chosen-target.ts";
import { type DirectOptions, directTarget } from "./direct-target.ts";

export function sourceOf({ file }: DescribedTarget, path: string | undefined, options: DirectOptions): Source {
  if (options.url === undefined) return { kind: "file", path: path ?? null };
  const secrets = secretsOf(file);
  const isPublic = (text: string): boolean => redacted(text, secrets) === text;
  const { url, request = "", body = null, success = null, outcome = [], contract = null } = options;
  const keepsUrl = url.every(isPublic);
  const keepsBody = body === null || isPublic(body);
  return {
    kind: "direct",
    urls: keepsUrl ? [...url] : [],
    request,
    body: keepsBody ? body : null,
    success: success && [...success],
    outcome: [...outcome],
    contract,
    headers: Object.values(file.callers).flatMap(({ headers }) => Object.keys(headers)),
    withheld: [...(keepsUrl ? [] : (["url"] as const)), ...(keepsBody ? [] : (["body"] as const))],
  };
}

/** The arguments that describe the target again. `…` stands for secrets, which the user has to fill in. */
export function sourceArguments(source: Source): readonly string[] {
  if (source.kind === "file") return source.path === null ? [] : [source.path];
  const { urls, request, body, success, outcome, contract, withheld } = source;
  return [
    ...(withheld.includes("url") ? ["--url", "…"] : urls.flatMap((url) => ["--url", url])),
    ...["--request", request],
    ...(withheld.includes("body") ? ["--body", "…"] : body === null ? [] : ["--body", body]),
    ...(success === null ? [] : ["--success", success.join(",")]),
    ...(outcome.length === 0 ? [] : ["--outcome", outcome.join(",")]),
    ...(contract === null ? [] : ["--contract", contract]),
    ...headerArguments(source),
  ];
}

export function headerArguments({ headers }: DirectSource): readonly string[] {
  return headers.flatMap((name) => ["--header", `${name}: …`]);
}

/** What the user must give a replay again, since a report contains no secrets. */
export type GivenAgain = Pick<DirectOptions, "url" | "body" | "header">;

/** Reads the target of an earlier run again. It may have changed since then. */
export function targetAgain(source: Source, again: GivenAgain): Promise<DescribedTarget> {
  return source.kind === "file" ? fileAgain(source, again) : directAgain(source, again);
}

async function fileAgain({ path }: Extract<Source, { kind: "file" }>, again: GivenAgain): Promise<DescribedTarget> {
  const [given] = Object.keys(again).filter((name) => again[name as keyof GivenAgain] !== undefined);
  if (given === undefined) return chosenTarget(path ?? undefined);
  throw new Failure("usage", `found --${given}, expected it only for a run with --url: this run read a target file`);
}

async function directAgain(source: DirectSource, { url, body, header = [] }: GivenAgain): Promise<DescribedTarget> {
  const given = { url, body };
  const missing = source.withheld.filter((name) => given[name] === undefined);
  const names = header.map((line) => line.slice(0, Math.max(0, line.indexOf(":"))).toLowerCase());
  const missingHeaders = source.headers.filter((name) => !names.includes(name.toLowerCase()));
  if (missing.length > 0 || missingHeaders.length > 0) {
    const options = [
      ...missing.map((name) => `--${name} '…'`),
      ...missingHeaders.map((name) => `--header '${name}: …'`),
    ];
    throw new Failure("usage", `a report contains no secrets. Give these again, as in the run: ${options.join(" ")}`);
  }
  const bodyAgain = body ?? source.body;
  return directTarget({
    url: url ?? source.urls,
    request: source.request,
    outcome: source.outcome,
    header,
    ...(bodyAgain !== null && { body: bodyAgain }),
    ...(source.success && { success: source.success }),
    ...(source.contract !== null && { contract: source.contract }),
  });
}
