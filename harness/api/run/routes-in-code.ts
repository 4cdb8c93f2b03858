/** Loads the service's source code for a run, and searches that code for the routes that it declares. */
import { join, relative, resolve } from "node:path";
import type { RoutesInCode } from "../../model/target/service-routes.ts";
import type { Target } from "../../model/target/target.ts";
import { repositoryOf } from "../../service/hooks/line-hook.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";

/**
 * `isWhole` means that the run covers all routes. Otherwise the target gets only the source code, and no list of
 * routes.
 */
export async function withRoutesInCode(target: Target, isWhole = true): Promise<Target> {
  const { journeys, start } = target.file;
  if (!start) return target;
  const files = await filesOf(target);
  // Operations need the code only to search for statements, in the languages that give no stack.
  if (!journeys) return { ...target, texts: () => files.texts.filter(({ path }) => !/\.([cm]?[jt]s|py)$/.test(path)) };
  return {
    ...target,
    ...(isWhole && { routesInCode: await routeSearchOf(target, files) }),
    sources: () => files.sources,
    texts: () => files.texts,
  };
}

/**
 * Returns a function that searches the source code for routes. The search starts only at the first call, because it is
 * not needed if the running service can list its routes.
 */
export async function routeSearchOf(target: Target, given?: ProjectFiles): Promise<() => RoutesInCode> {
  const { documentPaths, mentionsDocument } = await import("../../service/source/document-paths.ts");
  const { writingRoutesIn } = await import("../../service/source/writing-routes.ts");
  const files = given ?? (await filesOf(target));
  const folder = relative(repositoryOf(files.directory) ?? files.directory, files.directory);
  let found: RoutesInCode | undefined;
  return () => {
    found ??= {
      routes: writingRoutesIn(files).map(({ code, ...rest }) => ({
        ...rest,
        code: { ...code, file: join(folder, code.file) },
      })),
      documentPaths: mentionsDocument(files) ? documentPaths(files) : undefined,
    };
    return found;
  };
}

async function filesOf({ directory, file }: Target): Promise<ProjectFiles> {
  const { ProjectFiles } = await import("../../service/source/project-files.ts");
  return new ProjectFiles(resolve(directory, file.start?.directory ?? "."));
}
