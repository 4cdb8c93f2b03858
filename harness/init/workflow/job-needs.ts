/** Says what the target file needs, and a job on GitHub would lack: a secret, a mock, a file, or a program. */
import { spawnSync } from "node:child_process";
import { isLoopback } from "../../core/host.ts";
import { forwardUrl, sharedPortIn } from "../../model/target/target-dependencies.ts";
import { TOOL_LIMIT } from "../../service/machine/program.ts";
import { isWithin } from "../../service/sandbox/paths.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";
import { neededSecrets, startsWithSecrets, WHO_LACKS_SECRETS } from "./secrets.ts";

export function jobNeeds(project: CiProject): readonly string[] {
  return [
    ...secretNotes(project),
    ...textsOf(project, "dependencies", ["forward"]).flatMap(([name, url]) =>
      serverNotes(project, `the mock ${name}`, url),
    ),
    ...textsOf(project, "callers", ["login", "request", "url"]).flatMap(([name, url]) =>
      serverNotes(project, `the login server of ${name}`, url),
    ),
    ...[...textsOf(project, "dependencies", ["openapi"]).map(([, path]) => path), ...project.journeyFiles].flatMap(
      (path) => fileNotes(project, path),
    ),
    ...(/\bmongod\b/.test(project.values) ? ["GitHub's runners have no mongod: add a step that installs it"] : []),
  ];
}

function secretNotes(project: CiProject): readonly string[] {
  const secrets = neededSecrets(project);
  const notes = [
    `add these secrets to the repository on GitHub: ${secrets.join(", ")}`,
    `the check fails without them. ${WHO_LACKS_SECRETS}. A made-up value needs no secret: write it into ${project.file}`,
  ];
  return [
    ...(secrets.length > 0 ? notes : []),
    ...(startsWithSecrets(project)
      ? ["the workflow does not cache the migration or the base, because `start` gets a secret"]
      : []),
  ];
}

/** The text at `path` in each entry of a section, with the name of that entry. */
function textsOf({ target }: CiProject, section: string, path: readonly string[]): readonly [string, string][] {
  return Object.entries(mapIn(target, [section])).flatMap(([name, entry]): [string, string][] => {
    const text = valueIn(entry, path);
    return typeof text === "string" ? [[name, text]] : [];
  });
}

/** Names only the host and the port of `url`, because the rest may hold a secret. */
function serverNotes({ target }: CiProject, server: string, url: string): readonly string[] {
  if (!URL.canParse(forwardUrl(url)))
    return url.startsWith("${env:") ? [`the job does not start ${server}: add a step that does`] : [];
  const { hostname, port } = new URL(forwardUrl(url));
  if (!isLoopback(hostname))
    return [`the job refuses ${server}, because it is remote: add --allow-host ${hostname} to its runs, or use a mock`];
  const name = sharedPortIn(url) ?? (port || "80");
  // A variable with the server's URL only tells the service where to call.
  const start = JSON.stringify(valueIn(target, ["start"]) ?? "").replaceAll(/"\w+:\/\/[^"]*"/g, "");
  if (start.match(/sharedPort\.\w+|\d+/g)?.some((word) => word === name)) return [];
  return [
    `the job would lack ${server}, because nothing in \`start\` names its port ${name}: start it in \`start.beside\`, or add a step`,
  ];
}

function fileNotes(project: CiProject, path: string): readonly string[] {
  const { root } = project;
  const file = project.beside(path);
  if (!isWithin(file, [root])) return [`the job would lack ${path}, because it lies outside the repository`];
  const isIgnored = spawnSync("git", ["check-ignore", "--quiet", file], { cwd: root, ...TOOL_LIMIT }).status === 0;
  return isIgnored ? [`the job would lack ${path}, because Git ignores it`] : [];
}
