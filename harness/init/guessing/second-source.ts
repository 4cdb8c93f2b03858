/**
 * A collection or a curl line is often outdated. If none of its requests works, `init` tries a second source of
 * requests.
 */
import { readFile } from "node:fs/promises";
import { asFailure, Failure, withGuess } from "../../core/fail.ts";
import { curlRequest } from "../../http/curl/curl-request.ts";
import { isCurl } from "../../http/curl/words.ts";
import { recorded } from "../../journeys/recordings/recorded.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { Arguments } from "../arguments.ts";
import type { InitOptions } from "../options.ts";
import { NoneAccepted } from "../proposal/left-out.ts";
import type { Given } from "../proposal/proposal.ts";
import { givenWrites } from "../recorded.ts";
import { causesOf } from "../recovery/lead.ts";
import { withObservation } from "../recovery/observation.ts";
import type { Invocation } from "../session.ts";
import type { Service } from "../start/service.ts";

interface Source {
  readonly title: string;
  readonly words: Arguments;
}

/** If the second source also fails, restores the first source's draft and throws its failure. */
export async function withSecondSource<Result>(
  first: Given,
  words: Arguments,
  service: Service,
  { options, output }: Invocation,
  attempt: (given: Given, words: Arguments) => Promise<Result>,
): Promise<Result> {
  const starts = new Map<unknown, Given>();
  const writes = () => givenWrites(words);
  try {
    return await withObservation(
      first,
      service,
      output,
      (given) =>
        attempt(given, words).catch((error: unknown) => {
          starts.set(error, given);
          throw error;
        }),
      writes,
    );
  } catch (error) {
    const failure = asFailure(error);
    // Searches all causes, because the original error may have been wrapped to extend its message.
    const base =
      causesOf(failure)
        .map((one) => starts.get(one))
        .find(Boolean) ?? first;
    // Drops the token that `init` generated. The second source may sign up a real user, which is better.
    const { authorization, ...headers } = base.headers ?? {};
    const source = secondSource(failure, words, options, authorization !== undefined);
    if (source === null) throw failure;
    const draft = await readFile(output.path, "utf8");
    const note = withoutEnvironment(`${withGuess(failure).headline}. So init ${source.title}`);
    process.stderr.write(`${note}\n`);
    const given = {
      ...base,
      headers,
      caller: { headers: {} },
      isInstalled: true,
      notes: [...(base.notes ?? []), note],
    };
    return withObservation(given, service, output, (one) => attempt(one, source.words), writes).catch(async (error) => {
      if (!(error instanceof Failure)) throw error;
      await output.save(draft);
      throw failure;
    });
  }
}

function secondSource(
  failure: Failure,
  words: Arguments,
  { request, body, record }: InitOptions,
  needsToken: boolean,
): Source | null {
  const status = failure.refusal?.status ?? 0;
  const isRefused = causesOf(failure).some((one) => one instanceof NoneAccepted);
  const isChosen = words.partial !== null || request !== undefined || body !== undefined || record;
  // Gives up after 429, because another start would only wait for the rate limit again.
  if (!isRefused || isChosen || status === 429) return null;
  if (words.traffic !== null)
    return { title: "asks the service for its operations", words: { ...words, traffic: null } };
  if (!isCurl(words.words[0] ?? "") || !(needsToken || [401, 403, 404].includes(status))) return null;
  // Treats the curl line as a recording. Its replay signs up a user if the token is stale, and finds a path prefix that
  // a README omits.
  const { method, path, headers, body: text } = curlRequest(words.words).sample;
  const requests = [recorded({ method, url: path, headers: Object.entries(headers), body: text })];
  return { title: "replays it like a recording", words: { ...words, words: [], traffic: { saved: { requests } } } };
}
