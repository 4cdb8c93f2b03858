/**
 * Reads the recordings that the arguments of `init` name. This happens before the service starts, so that a bad file
 * fails early.
 */
import { Failure } from "../core/fail.ts";
import { readTraffic } from "../journeys/recordings/files/traffic-file.ts";
import type { Recorded, Recording } from "../journeys/recordings/recorded.ts";
import type { InitOptions } from "./options.ts";
import type { PartialFile } from "./partial.ts";

export interface GivenTraffic {
  readonly saved: Recording;
  /** The command-line arguments that select this recording when `init` is run again. */
  readonly words?: readonly string[];
  /**
   * The requests that `--record` captured. They are kept, so the user records only once even if `init` restarts the
   * service.
   */
  live?: readonly Recorded[];
}

/**
 * Reads the recordings at `paths`. `others` holds the other arguments that describe a request, which cannot be combined
 * with a recording.
 */
export function givenTraffic(
  paths: readonly string[],
  others: readonly string[],
  partial: PartialFile | null,
  options: InitOptions,
): GivenTraffic | null {
  const hasJourneys = options.operations && others.length === 0 && partial?.value["journeys"] !== undefined;
  const source = paths[0] ?? (options.record ? "--record" : hasJourneys ? "journeys" : undefined);
  if (paths.length === 0 && options.recordedHost !== undefined)
    throw new Failure(
      "usage",
      "found --recorded-host alone, expected a HAR file, a Postman collection, or an .http file too",
    );
  if (source === undefined) return null;
  if ((options.url ?? partial?.value["urls"]) !== undefined)
    throw new Failure(
      "usage",
      `a test or a recording (${source}) cannot use the URL of a running service, because its requests would really take effect there. Let init start the service: run init in its folder, or add --start '<command>'`,
    );
  if (others.length > 0 || options.body !== undefined)
    throw new Failure("usage", `found ${source} and another source of requests, expected one of them`);
  const hosts = [options.recordedHost ?? []].flat().flatMap((host) => ["--recorded-host", host]);
  return { saved: paths.length === 0 ? { requests: [] } : readTraffic(paths), words: [...paths, ...hosts] };
}
