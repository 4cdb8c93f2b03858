/** Gives each webhook route that `init` has found a delivery, or says why it gets none. */
import { dirname, resolve } from "node:path";
import { handlersIn } from "../../detect/project/handlers.ts";
import type { ProjectFiles } from "../../detect/project/project-files.ts";
import { readsKeyHeader } from "../../detect/project/routes.ts";
import type { Given, LeftOut, Question } from "../../detect/proposal/proposal.ts";
import { deliveriesText } from "../../detect/proposal/target-text.ts";
import type { Candidate } from "../../detect/sample.ts";
import { guessedPayload } from "../../detect/webhook-payload.ts";
import { withSetup } from "../../detect/webhook-setup.ts";
import type { Judgement } from "../../judge/judge.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { InitSource } from "./init-choices.ts";
import { databaseOf, type InitOptions } from "./init-options.ts";
import type { Output } from "./init-output.ts";
import { RUN_REQUESTS, RUN_REQUESTS_SPARE, shortRun } from "./init-run.ts";
import { deliveryLines } from "./init-webhook.ts";
import { writesSeen } from "./init-writes.ts";

export interface FoundWebhooks {
  /** Those below `deliveries`. */
  readonly lines: string[];
  /** Of the deliveries, such as `POST /hooks`. */
  readonly routes: string[];
  readonly leftOut: LeftOut[];
  readonly notes: string[];
  readonly findings: string[];
  readonly questions: Question[];
  requests: number;
}

interface Session {
  readonly options: InitOptions;
  readonly files: ProjectFiles;
  readonly output: Output;
}

/** Each needs a start of the service. */
const TRIED_MAX = 3;
const WITH_A_PAYLOAD = "Save a real payload, and give it to init with --webhook";

/** Takes the webhook routes out of the operations, except one that reads a header with a key. */
export function withWebhooksApart(source: InitSource, files: ProjectFiles): InitSource {
  const { candidates, webhooks: all = [], leftOut = [] } = source;
  const isKeyed = ({ line, samples }: Candidate): boolean =>
    candidates.some((one) => one.line === line) &&
    readsKeyHeader(files) &&
    (candidates.length === 1 || handlersIn(files)(samples[0].path).key === "own");
  const webhooks = all.filter((one) => !isKeyed(one));
  const isOther = ({ line }: { readonly line: string }): boolean => !webhooks.some((one) => one.line === line);
  return { ...source, webhooks, candidates: candidates.filter(isOther), leftOut: leftOut.filter(isOther) };
}

/** `given` has a ready check. The payloads are guesses, so a delivery stays only if it took effect. */
export async function foundWebhooks(
  given: Given,
  webhooks: readonly Candidate[],
  session: Session,
): Promise<FoundWebhooks> {
  const found: FoundWebhooks = {
    lines: [],
    routes: [],
    leftOut: [],
    notes: [],
    findings: [],
    questions: [],
    requests: 0,
  };
  const ofStripe = valueIn(given.place, ["dependencies", "stripe", "webhook", "route"]);
  const own = JSON.stringify([given.own?.["deliveries"], given.own?.["related"]]);
  for (const [index, webhook] of webhooks.filter(({ line }) => !own.includes(line)).entries()) {
    const { line } = webhook;
    if (line === ofStripe) found.notes.push(`${line} needs no key: it gets the events of the stand-in for Stripe`);
    else if (!("start" in given.place) || index >= TRIED_MAX)
      found.leftOut.push({ line, why: `it receives webhooks, and needs no key. ${WITH_A_PAYLOAD}` });
    else await tryWebhook(given, webhook, session, found);
  }
  found.notes.push(...found.leftOut.map(({ line, why }) => `left out ${line}: ${why}`));
  return found;
}

async function tryWebhook(
  given: Given,
  { line, name, samples, isNamed, isFurther }: Candidate,
  { options, files, output }: Session,
  found: FoundWebhooks,
): Promise<void> {
  const [{ path, body, headers, isForm = false }] = samples;
  const isReal = isNamed === true || isFurther === true;
  const guessed = guessedPayload(body, files, path, isReal);
  // A run writes the id and the signature of each message.
  const isConstant = ([header]: readonly [string, string]): boolean =>
    !/signature|hmac|timestamp/i.test(header) &&
    (typeof guessed.id === "string" || header !== guessed.id.header.toLowerCase());
  const plain = {
    ...guessed,
    isForm,
    ...(isReal && { headers: Object.fromEntries(Object.entries(headers).filter(isConstant)) }),
    name: found.routes.length === 0 ? name : `${name}-${found.routes.length + 1}`,
  };
  let failed: LeftOut | undefined;
  for (const payload of new Set([plain, withSetup(plain, files, given.own)])) {
    const delivery = deliveryLines([payload], path, given, files);
    const { judgement, requests } = await shortRun(deliveriesText(given, delivery, []), {
      database: databaseOf(options, true),
      directory: dirname(resolve(output.path)),
      requestsMax: RUN_REQUESTS * (1 + Object.keys(payload.setup ?? {}).length) + RUN_REQUESTS_SPARE,
      allowHost: options.allowHost ?? [],
      part: "deliveries",
      sandbox: valueIn(given.place, ["start", "sandbox"]),
    });
    found.requests += requests;
    const seen = typeof judgement === "string" ? null : writesSeen(judgement, () => line);
    const hasEffect = seen?.writes.some((one) => /\((effect|unclear)\)$/.test(one));
    // A receiver that looks its message up does nothing until the stand-in has the provider's response.
    const lookup = isReal && typeof judgement !== "string" ? lookupIn(judgement) : undefined;
    if (seen !== null && (hasEffect || lookup !== undefined)) {
      found.lines.push(...delivery);
      found.routes.push(line);
      found.findings.push(...seen.findings);
      found.questions.push(...seen.open);
      const guess = isReal ? "" : ". Its body is a guess that took effect: check it";
      const idle = `. It sent a GET to ${lookup}, and wrote nothing: write the real response into \`respond\``;
      found.notes.push(`${line} needs no key: it gets a delivery${hasEffect ? guess : idle}`);
      return;
    }
    const what = typeof judgement === "string" ? `was not delivered: ${judgement.split("\n")[0]}` : "had no effect";
    failed ??= {
      line,
      why: withoutEnvironment(`${isReal ? "the" : "a guessed"} webhook ${what}. ${WITH_A_PAYLOAD}`),
      draft: { delivery },
    };
  }
  if (failed !== undefined) found.leftOut.push(failed);
}

function lookupIn({ history }: Judgement): string | undefined {
  const calls = history.scenarios.flatMap(({ outbound }) => outbound?.calls ?? []);
  return calls.find(({ route }) => route.startsWith("GET "))?.dependency;
}
