/** The writing routes that a service has, whether a test sends them or not. */
import type { SourceLine } from "../../core/source-line.ts";

/** Where a list of routes can come from. The most exact origin is first. */
export const ROUTE_ORIGINS = ["router", "openapi", "source"] as const;

export const WRITING_METHODS = ["POST", "PUT", "PATCH", "DELETE"];

export type RouteOrigin = (typeof ROUTE_ORIGINS)[number];

export const ORIGIN_WORDS: Readonly<Record<RouteOrigin, string>> = {
  router: "the router",
  openapi: "the OpenAPI document",
  source: "a search of the source",
};

type Line = Pick<SourceLine, "file" | "line">;

/** The section `unreached` of a snapshot file. It lists the writing routes that no test sends. */
export interface SavedUnreached {
  readonly from: RouteOrigin;
  readonly routes: readonly string[];
}

/** A route of the service, such as `POST /orders/:id/pay`. A `*` matches any number of segments. */
export interface ServiceRoute {
  readonly route: string;
  /** The route's other names, if its router is mounted more than once. */
  readonly aliases?: readonly string[];
  /** True if the route accepts every HTTP method. Its name then uses `POST`. */
  readonly isAnyMethod?: true;
  readonly code?: Line | undefined;
}

/** A route that was found by searching the source code. Its path may lack a prefix, such as `/api`. */
export interface DeclaredRoute {
  readonly route: string;
  readonly code: Line;
  /**
   * The subfolder that declares the route, if that folder has its own Dockerfile. The route may then belong to a
   * separate program, such as a UI, and not to the service under test.
   */
  readonly program: string | undefined;
}

export interface RoutesInCode {
  readonly routes: readonly DeclaredRoute[];
  /** The paths at which the code serves an OpenAPI document. Undefined if the project does not mention one. */
  readonly documentPaths: readonly string[] | undefined;
}
