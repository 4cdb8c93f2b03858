/** Parses the JSON of a load.json of any format. */
import type { z } from "zod";
import { isMap } from "../../core/json.ts";
import { type LoadReport, loadSchema } from "./load-report.ts";
import { format1Load } from "./upgrade.ts";

/** For a later format, the first issue of the error has the path `format`. */
export function parsedLoad(value: unknown): z.ZodSafeParseResult<LoadReport> {
  return (isMap(value) && value["format"] === 1 ? format1Load : loadSchema).safeParse(value);
}
