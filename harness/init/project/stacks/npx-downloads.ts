/**
 * Lets `install` download each missing program that a later step runs with npx, because only `install` can reach the
 * network.
 */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { chained } from "./stack.ts";
import { installedProgram } from "./workspace.ts";

const NPX = /\bnpx (?:(?:--yes|-y) )?([@\w][\w@./-]*)/g;

export function withDownloads<Steps extends { readonly install: string | undefined }>(
  files: ProjectFiles,
  { install, ...others }: Steps,
): Steps {
  const isListed = (name: string): boolean =>
    installedProgram(files, name) !== undefined ||
    new RegExp(`"${name}(-cli)?"\\s*:\\s*"`).test(files.text("package.json"));
  const missing = new Set<string>();
  const text = JSON.stringify(others).replaceAll(NPX, (all, name: string) => {
    if (isListed(name)) return all;
    missing.add(name);
    return `npx --offline --yes ${name}`;
  });
  const fetches = [...missing].map((name) => `npx --yes --package ${name} -c true`);
  return { ...others, ...JSON.parse(text), install: chained(install, ...fetches) };
}
