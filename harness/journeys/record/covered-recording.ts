/** Converts a recording into the data from which `run --since` selects routes. */

import { isRecordTable } from "../../model/run/usual-names.ts";
import { isListed } from "../../model/run/writes.ts";
import type { JourneyFile } from "../../model/target/journeys.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { CoveredRecording, CoveredRequest, SentStep } from "../../model/target/selection.ts";
import type { CoverageLog } from "../../service/hooks/coverage-log.ts";
import type { RunContext } from "../../service/run-context.ts";
import { type NotedSent, notedTexts } from "../../service/trace/noted-texts.ts";
import { changedRows, tablesIn } from "../play/state/checkpoint.ts";
import type { JourneyRequest } from "./journey-requests.ts";

export function coveredRecording(
  all: readonly JourneyRequest[],
  { logs }: JourneyFile,
  service: RunContext,
): CoveredRecording {
  const log: CoverageLog | undefined = service.running.lineHook?.coverage;
  const tables = new Set(all.flatMap(({ after }) => [...tablesIn(after).keys()]));
  const ignored = [...(logs ?? []), ...(service.target.file.tables?.ignore ?? [])];
  const isLog = (table: string): boolean =>
    isListed(ignored, { table }) || (logs === undefined && isRecordTable(table));
  const sent = notedTexts(log?.sent ?? [], (text) => redacted(text, service.secrets));
  return {
    requests: all.map(coveredRequest),
    tables: [...tables],
    coverage: log?.read(),
    sent: sent.map((one) => sentStep(one, isLog)),
    isLog,
  };
}

function sentStep({ note, text, writes, source }: NotedSent, isLog: (table: string) => boolean): SentStep {
  // Leave out the path of a call, because it may contain a secret, such as a webhook's token.
  if (note.kind === "call") return { source, effect: /^(GET|HEAD) /.test(text) ? undefined : "calls a provider" };
  const written = writes.filter((table) => !isLog(table));
  return { source, effect: written.length > 0 ? `writes ${written.join(", ")}` : undefined };
}

function coveredRequest({
  route,
  request,
  windows = [],
  steps,
  changes,
  before,
  responded,
  after,
}: JourneyRequest): CoveredRequest {
  const named = steps.flatMap(({ tables, unnamed = [] }) => [...tables, ...unnamed]);
  return {
    route,
    method: request.method,
    path: request.path,
    windows,
    tables: named.length > 0 ? named : ["*", ...changedRows(before, after).map(({ place }) => place)],
    writes: changes.map(({ place }) => place),
    hasJob: changedRows(responded, after).length > 0,
  };
}
