/** Makes a saved journey from an OpenAPI document, from `--request`, or from the payload of a webhook. */

import { firstLook } from "../../api/terminal/first-look.ts";
import { Failure } from "../../core/fail.ts";
import type { Sample } from "../../http/samples/sample.ts";
import { shownResponse } from "../../http/shown-response.ts";
import { StepSender } from "../../journeys/recordings/player/step-sender.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { bareTarget } from "../proposal/draft.ts";
import { type Given, withStart } from "../proposal/proposal.ts";
import { LimitedTest } from "../recovery/rate-limit.ts";
import { withAnsweredCalls } from "../recovery/unanswered.ts";
import type { Miss } from "../requests/chain.ts";
import { exactRequest, isAccount, type Plan, type Planned } from "../requests/plan.ts";
import { planAt, type Source } from "../requests/source.ts";
import { inWorkingOrder } from "../requests/working-order.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";
import type { Made } from "./saved-journey.ts";
import { signingSecrets } from "./signing-secrets.ts";

const CREDENTIALS = "Give credentials with --header 'authorization: Bearer …'";
const OWN_BODY = "Give a valid body with --body, or as an example in the document";

/** Starts the service separately, because the requests need a fresh database. */
export function plannedSteps(given: Given, source: Source, session: Session): Promise<Made> {
  const { files } = session;
  const { alone, environment } = singleStart(given, session);
  const secrets = signingSecrets(source.plan?.requests.map(({ variants }) => variants[0]) ?? [], files);
  const target = bareTarget(withStart(alone, { env: { ...secrets, ...mapIn(alone.place, ["start", "env"]) } }));
  return firstLook(target, environment, async ({ urls: [first], dependencies }, signal, progress) => {
    const url = first as URL;
    const plan = prepared(await planAt(url, source, given, files, signal), given);
    progress.step("trying the requests");
    const trying = inWorkingOrder(plan, new StepSender(url, target.file.start?.env ?? {}, signal), signal).then(
      ({ steps, misses }): Made => {
        checkMisses(plan, misses, session);
        const failed = [...misses].map(([{ line }, miss]) => ({ line, why: reasonOf(miss) }));
        return { steps, secrets, leftOut: [...failed, ...plan.leftOut], notes: plan.notes };
      },
    );
    return withAnsweredCalls(
      given,
      dependencies?.log.calls ?? [],
      trying,
      ({ leftOut }) => leftOut.length === plan.leftOut.length,
    );
  });
}

/** Adds the login of OAuth, and the headers that an earlier try has found necessary. */
function prepared(plan: Plan, { headers = {} }: Given): Plan {
  const withHeaders = (one: Sample) => ({ ...one, headers: { ...one.headers, ...headers } }) as Sample;
  const requests = plan.requests.map(({ variants: [first, ...others], ...request }): Planned => {
    return { ...request, variants: [withHeaders(first), ...others.map(withHeaders)] };
  });
  const [path, form] = ["path", "form"].map((name) => valueIn(plan.login, ["request", name]));
  const login = { method: "POST", path: String(path), headers: {}, body: JSON.stringify(form), isForm: true };
  const logins: Planned[] = plan.login ? [{ ...exactRequest([login]), stage: "login" }] : [];
  return { ...plan, requests: [...logins, ...requests], reads: plan.reads.map(withHeaders) };
}

/**
 * Throws if a request that the user has named failed, if most fail for lack of a user, or if nothing worked. `init`
 * may then try again with other settings.
 */
function checkMisses({ requests, leftOut }: Plan, misses: ReadonlyMap<Planned, Miss>, { files }: Session): void {
  const tested = requests.filter((request) => !isAccount(request));
  if (tested.length === 0) {
    const reasons = leftOut.map(({ line, why }) => `\n  ${line}: ${why}`).join("");
    throw new Failure("usage", `found no request that writes, expected one such as POST /orders${reasons}`);
  }
  const sent = [...misses].filter(([, { reply }]) => reply !== undefined);
  const limited = sent.find(([, { reply }]) => reply?.status === 429);
  const named = [...misses].find(([{ isNamed }]) => isNamed);
  const isEmpty = tested.every((request) => misses.has(request));
  const isMostlyRefused = 2 * misses.size > tested.length;
  const unknown = isMostlyRefused ? sent.find(([, { reply }]) => reply?.status === 401) : undefined;
  const [request, miss] = limited ?? named ?? unknown ?? (isEmpty ? (sent[0] ?? [...misses][0]) : undefined) ?? [];
  if (request === undefined || miss === undefined) return;
  const others = [...misses].filter(([one]) => one !== request);
  const lines = [[request, miss] as const, ...others].map(([{ line }, one]) => `${line}: ${reasonOf(one)}`);
  const { reply } = miss;
  const refusal = reply && {
    status: reply.status,
    shown: shownResponse(reply.status, reply.body),
    of: "first" as const,
  };
  const failure = new Failure("not-ready", lines.join("\n  "), { refusal });
  throw limited ? new LimitedTest(failure, undefined, files) : failure;
}

function reasonOf({ why, reply }: Miss): string {
  const status = reply?.status ?? 0;
  const advice = [401, 403].includes(status) ? CREDENTIALS : [400, 422].includes(status) ? OWN_BODY : undefined;
  return [withoutEnvironment(why), advice].filter(Boolean).join(". ");
}
