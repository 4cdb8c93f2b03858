/** Uses the user's requests to identify the service under test, before any service is started. */

import { isWrite } from "../http/actions/request/routes.ts";
import { endsWithRoute, segmentsOf } from "../http/samples/route-words.ts";
import { ranked, type Sample } from "../http/samples/sample.ts";
import { routesIn } from "../service/source/routes.ts";
import type { Arguments } from "./arguments.ts";
import type { InitOptions } from "./options.ts";
import type { Project } from "./project/project.ts";

/** The writing requests of a recording or of the options. They may contain secrets. */
export function givenWrites({ traffic }: Arguments, { request = [] }: InitOptions): readonly Sample[] {
  const recorded = [...(traffic?.saved.requests ?? []), ...(traffic?.live ?? [])].map((one) => one.request);
  const named = request
    .map((line) => line.split(/ +/))
    .map(([method = "", path = ""]) => ({ method, path, headers: {}, body: "" }));
  return [...named, ...recorded].filter(isWrite);
}

/** Sorts the projects by how many of the requests match a route in their code, best match first. */
export function byRoutes(projects: readonly Project[], writes: readonly Sample[]): readonly Project[] {
  if (projects.length < 2 || writes.length === 0) return projects;
  const fits = (route: string, path: string): boolean =>
    segmentsOf(route).length === segmentsOf(path).length && endsWithRoute(path, route);
  const counts = new Map(
    projects.map((project) => {
      const routes = routesIn(project.files).map(({ path }) => path);
      return [project, writes.filter(({ path }) => routes.some((route) => fits(route, path))).length];
    }),
  );
  // The top folder gets no score, because it contains the routes of all its subfolders.
  return ranked(projects, (one) => (one.files.directory === "." ? 0 : -(counts.get(one) ?? 0)));
}
