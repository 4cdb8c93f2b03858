/** Searches a project's files to find out whether its service serves an OpenAPI document, and at which path. */
import type { ProjectFiles } from "./project-files.ts";

const MENTION = /openapi|swagger|fastapi|litestar|spectacular|django.ninja/i;
const MANIFESTS = ["package.json", "requirements.txt", "pyproject.toml"];

export function mentionsDocument(files: ProjectFiles): boolean {
  return [...MANIFESTS.map((one) => files.text(one)), ...files.sources.map(({ text }) => text)].some((text) =>
    MENTION.test(text),
  );
}

/** The paths at which the code serves its OpenAPI document, for example with NestJS, FastAPI, or Django. */
export function documentPaths(files: ProjectFiles): readonly string[] {
  const hints = [
    [/SwaggerModule\.setup\(\s*["'`]\/?([\w/-]+)/, "-json"],
    [/openapi_url\s*=\s*["']\/([\w/.-]+)/, ""],
    [/path\(\s*["']([\w/.-]+)["'],\s*SpectacularAPIView/, ""],
    [/routePrefix:\s*["']\/([\w/-]+)/, "/json"],
  ] as const;
  return hints.flatMap(([pattern, ending]) => {
    const [, path] = files.find(pattern)?.match ?? [];
    return path === undefined ? [] : `/${path}${ending}`;
  });
}
