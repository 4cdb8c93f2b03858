/** Finds the routes in the service's source code, so that a journey run can list the routes that no test reaches. */
import { resolve } from "node:path";
import type { Target } from "../../model/target/target.ts";

/**
 * `isWhole` means that the run covers all routes. Otherwise the target gets only the source code, and no list of
 * routes.
 */
export async function withRoutesInCode(target: Target, isWhole = true): Promise<Target> {
  const { journeys, start } = target.file;
  if (!start) return target;
  const { ProjectFiles } = await import("../../detect/source/project-files.ts");
  const { writingRoutesIn } = await import("../../detect/source/writing-routes.ts");
  const files = new ProjectFiles(resolve(target.directory, start.directory ?? "."));
  // Operations need the code only to search for statements, in the languages that give no stack.
  if (!journeys) return { ...target, texts: () => files.texts.filter(({ path }) => !/\.([cm]?[jt]s|py)$/.test(path)) };
  return {
    ...target,
    ...(isWhole && { routesInCode: writingRoutesIn(files) }),
    sources: () => files.sources,
    texts: () => files.texts,
  };
}
