/** Reads the list endpoint of a running service before the run creates any object. */

import { Failure, messageOf } from "../../../core/fail.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { followList, type HttpGroundTruth, listSourceOf, readingOf } from "../../probes/http.ts";
import { hasMore } from "../../probes/list/page.ts";
import { PageReader } from "../../probes/list/page-reader.ts";
import { PagedList } from "../../probes/list/paged-list.ts";
import { firstCallerOf } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import { listedOf } from "./created.ts";
import { meterOf } from "./meter.ts";

/** Returns undefined if neither `--effects` nor the target file's `effects` names a paginated list. */
export async function openList(stage: Stage): Promise<PagedList | undefined> {
  const { target } = stage;
  const { effects } = target.file;
  const meter = meterOf(target);
  const written = effects && "http" in effects ? effects : undefined;
  const http = written?.http ?? target.remote?.list;
  if (meter === undefined || !http?.startsWith("GET ")) return undefined;
  const path = http.slice("GET ".length);
  const list = pagedList(stage, written ?? { http, headers: listHeaders(stage) });
  listedOf(meter).list = list;
  if (written === undefined) {
    await onList(stage, async () => list.open(await list.reader.page(path)));
    return list;
  }
  // Ignore a read error here. The first plain request reports it with its line in the target file.
  const first = await list.reader.page(path).catch(() => undefined);
  if (first === undefined || hasMore(first) === undefined) return undefined;
  await onList(stage, () => list.open(first));
  followList(written, list, (rows) => readingOf(rows, written));
  return list;
}

export function pagedList(stage: Stage, given: Partial<HttpGroundTruth> & { readonly http: string }): PagedList {
  const { target, running, signal, timeoutMs } = stage;
  const source = listSourceOf(running.urls, given, { signal, timeoutMs, send: meterOf(target)?.read });
  // Retry once, because a shared sandbox sometimes fails.
  const get: typeof source.get = async (path) => {
    const response = await source.get(path).catch(() => undefined);
    return response && response.status < 500 ? response : source.get(path);
  };
  const reader = new PageReader({ ...source, get }, given.rows, given.columns?.["id"]);
  return new PagedList(reader, given.http.slice("GET ".length));
}

/** A caller's headers, without the `content-*` headers. */
export function listHeaders(stage: Stage, caller = firstCallerOf(stage)): Record<string, string> {
  const { headers = {} } = stage.target.file.callers[caller] ?? {};
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !/^content-/i.test(name)));
}

/** Runs `work`, and turns its errors into `not-ready` failures that name the `effects` setting to correct. */
export async function onList<Value>({ target, signal, secrets }: Stage, work: () => Promise<Value>): Promise<Value> {
  try {
    return await work();
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof Failure) throw error;
    const place = target.remote?.isDirect ? "--effects" : (target.places?.["effects"] ?? "effects");
    throw new Failure("not-ready", redacted(`${place}: ${messageOf(error)}`, secrets));
  }
}
