/** Writes a file for saved webhook payloads, after a short run has sent them to the service. */
import { dirname, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { USUAL_PLACE } from "../../detect/key-place.ts";
import type { ProjectFiles } from "../../detect/project/project-files.ts";
import { draftTarget } from "../../detect/proposal/draft.ts";
import type { Given } from "../../detect/proposal/proposal.ts";
import { readyRequest } from "../../detect/proposal/ready.ts";
import { deliveriesText } from "../../detect/proposal/target-text.ts";
import { trafficTo } from "../../detect/traffic.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { firstLook } from "../first-look.ts";
import type { DatabaseCheck } from "./init-database-check.ts";
import type { Dialog } from "./init-dialog.ts";
import { databaseOf, type InitOptions } from "./init-options.ts";
import type { Output } from "./init-output.ts";
import { RUN_REQUESTS, RUN_REQUESTS_SPARE, shortRun } from "./init-run.ts";
import { blockNotes } from "./init-sandbox.ts";
import { NOTHING_SEEN, type Summary } from "./init-summary.ts";
import { checkedHosts, withStart } from "./init-trial.ts";
import { deliveryLines, payloadAt, webhookPath } from "./init-webhook.ts";
import { writesSeen } from "./init-writes.ts";

interface Session {
  readonly options: InitOptions;
  readonly files: ProjectFiles;
  readonly output: Output;
  readonly dialog: Dialog;
  readonly check: DatabaseCheck;
  readonly isTried: boolean;
}

const SAME_AS_SAVED =
  "each message has an id of its own, and the other values of the saved payload: remove personal data";

/** `paths`: the files with the payloads. `route`: the path that the user gave. */
export async function initDeliveries(
  given: Given,
  paths: readonly string[],
  route: string | undefined,
  { options, files, output, dialog, check, isTried }: Session,
): Promise<Summary> {
  const payloads = paths.map(payloadAt);
  const path = await webhookPath(route, payloads, files, dialog);
  const lines = deliveryLines(payloads, path, given, files);
  const requestsMax = RUN_REQUESTS * payloads.length + RUN_REQUESTS_SPARE;
  const isStarted = "start" in given.place;
  const ready = valueIn(given.place, ["start", "ready"]);
  const target = draftTarget(
    withStart({ ...given, caller: {} }, { ready: ready ?? "GET /" }),
    { method: "POST", path, headers: {}, body: "" },
    { placement: USUAL_PLACE },
  );
  if (isTried) await checkedHosts(target.file, options, requestsMax, dialog);
  const setting = isStarted ? { database: databaseOf(options, true) } : {};
  const findReady = () =>
    firstLook(
      target,
      { ...setting, takesAnyResponse: ready === undefined, beforeData: check },
      async ({ urls }, signal) => (ready === undefined ? readyRequest(trafficTo(urls, signal), path) : {}),
    ).catch(async (error: unknown) => {
      throw error instanceof Failure ? await output.failure(error, given, { candidates: [], notes: [] }) : error;
    });
  // This start also checks which database the service uses.
  const known = isStarted ? withStart(given, { ...(await findReady()) }) : given;
  const ran = isTried
    ? await shortRun(deliveriesText(known, lines, [], output.ownText), {
        ...setting,
        directory: dirname(resolve(output.path)),
        requestsMax,
        allowHost: options.allowHost ?? [],
        part: "deliveries",
        sandbox: valueIn(given.place, ["start", "sandbox"]),
      })
    : null;
  const judgement = ran?.judgement ?? "there is no service: give --start or --url";
  const seen = typeof judgement === "string" ? null : writesSeen(judgement, (name = "") => name);
  const failure =
    typeof judgement === "string" ? [`FIX: the webhook was not delivered: ${judgement.split("\n")[0]}`] : [];
  const isIdle = seen?.writes.length === 0 && isStarted;
  const findings = (seen?.findings ?? []).map(withoutEnvironment);
  const notes = [
    ...findings.map((one) => `FOUND ${one}`),
    ...failure,
    ...blockNotes(known),
    ...(seen?.notes ?? []),
    ...(isIdle
      ? ["the webhook wrote nothing: if it is about an object that must exist, add a `setup` that makes it"]
      : []),
    SAME_AS_SAVED,
  ].map(withoutEnvironment);
  await output.save(deliveriesText(known, lines, notes, output.ownText));
  if (isTried && failure[0] !== undefined)
    throw new Failure(
      "not-ready",
      withoutEnvironment(`the webhook was not delivered: ${judgement}\n  wrote ${output.path}: correct it there`),
    );
  const operations = payloads.map(() => `POST ${path}`);
  return {
    ...NOTHING_SEEN,
    file: output.path,
    requests: ran?.requests ?? 0,
    operations,
    findings,
    notes,
    questions: seen?.open ?? [],
  };
}
