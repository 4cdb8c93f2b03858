/** Refuses a file that a later release wrote. Its other keys may have changed, so their mistakes would only mislead. */
import { Failure } from "../core/fail.ts";
import { isMap } from "../core/json.ts";

/** `file` is the parsed file at `path`. A kind of file whose `newest` format is 1 has no key `format`. */
export function refuseLaterFormat(path: string, file: unknown, newest = 1): void {
  const problem = laterFormatIn(file, newest);
  if (problem !== undefined) throw new Failure("usage", `${path}: ${problem}`);
}

export function laterFormatIn(file: unknown, newest = 1): string | undefined {
  const format = isMap(file) ? Number(file["format"]) : newest;
  if (!(format > newest)) return undefined;
  return `found format ${format}, but this version of Idemproof reads at most format ${newest}. Update Idemproof`;
}
