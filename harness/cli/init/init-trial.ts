/** Asks for permission, starts the service if necessary, and tries the proposals of `init` at it. */

import { checkHosts } from "../../api/hosts.ts";
import { WatchedDatabase } from "../../detect/books/watched-database.ts";
import { REPEATS_MAX, trafficTo } from "../../detect/client.ts";
import { draftTarget } from "../../detect/proposal/draft.ts";
import type { Given, Proposal } from "../../detect/proposal/proposal.ts";
import { type Candidates, triedProposal } from "../../detect/proposal/propose.ts";
import { READY_REQUESTS_MAX, readyRequest } from "../../detect/proposal/ready.ts";
import { requestsAtMost } from "../../detect/proposal/try-operation.ts";
import type { RunningTarget } from "../../lab/running-target.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { storeAt } from "../../stores/list.ts";
import { firstLook } from "../first-look.ts";
import type { Dialog } from "./init-dialog.ts";
import { databaseOf, type InitOptions, startOf } from "./init-options.ts";

export interface Findings {
  readonly given: Given;
  readonly proposal: Proposal;
  readonly requests: number;
}

export async function tryAtService(
  given: Given,
  candidates: Candidates,
  options: InitOptions,
  dialog: Dialog,
): Promise<Findings> {
  const [{ samples, key }] = candidates;
  const isStarted = options.start !== undefined;
  const backend = databaseOf(options);
  const draft = draftTarget(given, samples[0], { placement: key });
  checkHosts(draft.file, options.allowHost ?? []);
  const most = candidates.reduce(
    (sum, one) => sum + requestsAtMost(one),
    REPEATS_MAX + (isStarted ? READY_REQUESTS_MAX : 0),
  );
  const where = draft.file.urls?.map((url) => new URL(url).origin).join(", ") ?? "the service that it starts";
  const logins = "login" in given.caller ? " and its logins" : "";
  await dialog.allow(
    withoutEnvironment(`init sends at most ${most} requests${logins} to ${where}, and they really take effect`),
  );

  const lab = {
    ...(isStarted && { database: backend }),
    takesAnyAnswer: options.ready === undefined,
    showsChanges: true,
  };
  return firstLook(draft, lab, async (running, signal) => {
    const [on = "", url] =
      !isStarted && backend.kind === "url" ? [options.database, backend.url] : onlyDatabase(running);
    await using database = url === undefined ? null : await WatchedDatabase.open(url, signal);
    const traffic = trafficTo(running.urls, signal);
    const ready = isStarted ? (options.ready ?? (await readyRequest(traffic, samples[0].path))) : null;
    const proposal = await triedProposal({ given, traffic, database, processor: running.processor }, candidates, on);
    const place = ready === null ? given.place : { start: startOf(options, ready, options.output) };
    return { given: { ...given, place }, proposal, requests: traffic.sent };
  });
}

/** Its name and its URL. Of several databases, one would show only a part of the effects. */
function onlyDatabase({ databases }: RunningTarget): readonly string[] {
  const [first = [], second] = Object.entries(databases).filter(([, url]) => storeAt(url)?.sql);
  return second === undefined ? first : [];
}
