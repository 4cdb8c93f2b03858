/**
 * Reads the lists of routes that Idemproof's preloaded hook writes from inside the service's processes. A process
 * writes one JSON file for each application that gets a request. The paths in that file use the syntax of the
 * application's framework.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { grouped } from "../../core/grouped.ts";
import { orElse } from "../../core/or-else.ts";
import { pathOfPattern, routePath } from "../../model/target/route-path.ts";
import { type ServiceRoute, WRITING_METHODS } from "../../model/target/service-routes.ts";

interface Declared {
  /** The HTTP methods, in upper case. `ALL` or `TRACE` means that the route accepts every method. */
  readonly methods: readonly string[];
  /** The paths of the routers under which the route is mounted, followed by its own path. */
  readonly parts: readonly (string | { readonly pattern: string })[];
  /** Entries with the same id are one route that is registered under several paths. */
  readonly id?: number;
  readonly code?: ServiceRoute["code"] | null;
}

interface RouterFile {
  readonly routes: readonly Declared[];
  /** Messages about routes that the hook could not list. */
  readonly uncounted?: readonly string[];
}

export class RouterLists {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  read(): { readonly routes: readonly ServiceRoute[]; readonly uncounted: readonly string[] } {
    const names = orElse(() => readdirSync(this.folder), []).filter((name) => name.endsWith(".json"));
    const files = names.sort().flatMap((name) =>
      // Ignore an invalid file, because the service itself can write to this folder.
      orElse(() => {
        const { routes, uncounted = [] } = JSON.parse(readFileSync(join(this.folder, name), "utf8")) as RouterFile;
        return [{ routes: withAliases(routes), uncounted: uncounted.map(String) }];
      }, []),
    );
    return {
      routes: files.flatMap(({ routes }) => routes),
      uncounted: [...new Set(files.flatMap(({ uncounted }) => uncounted))],
    };
  }
}

function withAliases(all: readonly Declared[]): readonly ServiceRoute[] {
  return [...grouped(all, (one) => one.id ?? one).values()].flatMap((same) =>
    [...grouped(same.flatMap(writingRoutesOf), ({ route }) => route.split(" ")[0]).values()].map(
      ([first, ...others]) => ({ ...first, aliases: others.map(({ route }) => route) }),
    ),
  );
}

function writingRoutesOf({ methods, parts, code }: Declared): readonly ServiceRoute[] {
  const path = routePath(parts.map((one) => (typeof one === "string" ? one : pathOfPattern(one.pattern))).join(""));
  const place = code && { code: { file: String(code.file), line: Math.trunc(code.line) || 1 } };
  if (!methods.includes("ALL") && !methods.includes("TRACE"))
    return WRITING_METHODS.filter((one) => methods.includes(one)).map((one) => ({ route: `${one} ${path}`, ...place }));
  // Skip a handler that accepts all methods on a wildcard path. It is an access check, a proxy, or the 404 page.
  return path.endsWith("*") ? [] : [{ route: `POST ${path}`, isAnyMethod: true, ...place }];
}
