/** Finds the target file of an earlier run. It needs none of the variables and secrets that the file may use. */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { targetSchema } from "../../model/target/target.ts";
import type { Report } from "../../report/report.ts";
import { keysIn } from "../../target-file/edit-setting.ts";
import { PARTS } from "../../target-file/parts.ts";
import { fileAt, textIn } from "../../target-file/text/file-text.ts";
import type { KnowingTarget } from "../failures/known-reports.ts";

export interface FoundTarget extends KnowingTarget {
  readonly path: string;
}

/** Returns undefined if the run had no target file, the file is not in this folder, or it describes another service. */
export async function targetOfReport({ recipe, target }: Report): Promise<FoundTarget | undefined> {
  const given = recipe?.source.kind === "file" ? recipe.source.path : null;
  const place = given?.replace(new RegExp(`#(${PARTS.join("|")})$`), "");
  if (place === undefined || !existsSync(place)) return undefined;
  // Ignores the error, because `place` may be a folder without a target file.
  const path = await fileAt(place).catch(() => undefined);
  if (path === undefined) return undefined;
  const { name, known } = keysIn(await textIn(path));
  if (![name, ...PARTS.map((part) => `${name}-${part}`)].map(String).includes(target)) return undefined;
  const parsed = targetSchema.shape.known.safeParse(known ?? undefined);
  if (!parsed.success)
    throw new Failure("usage", `${path}: known: found ${JSON.stringify(known)}, expected a path or a list of paths`);
  return { path, directory: dirname(resolve(path)), file: { known: parsed.data } };
}
