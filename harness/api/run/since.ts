/** Prepares `run --since`: finds the files changed in Git, and gives the target a function that selects routes. */
import { dirname, relative, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { leavesOf } from "../../core/leaves.ts";
import { withoutLinks } from "../../service/sandbox/paths.ts";
import { knownPathsOf } from "../failures/known-reports.ts";
import type { TargetPart, TargetParts } from "../target/target-parts.ts";

interface SinceChoices {
  readonly since?: string | undefined;
  readonly against?: string | undefined;
  readonly known?: readonly string[];
  readonly reportDir: string;
}

/**
 * Gives each part of the target, such as its journeys, a function that selects the changed routes for `--since`. If Git
 * cannot list the changes, this throws a `usage` failure before the service starts.
 */
export async function partsSince(parts: TargetParts, choices: SinceChoices): Promise<TargetParts> {
  const { known = [], reportDir } = choices;
  const [ref, flag] = [choices.against ?? choices.since, flagOf(choices)];
  if (ref === undefined) return parts;
  const [first, ...others] = parts;
  const { file, directory } = first.target;
  if (file.start === undefined)
    throw new Failure(
      "usage",
      `${flag}: the run does not start this service, so its code is unknown. Use a target file with \`start\`, or leave out ${flag}`,
    );
  // Import these modules only now, so that a run without `--since` does not load the source code parsers.
  const { changesSince } = await import("../../journeys/changes/git-changes.ts");
  const { routeSelector } = await import("../../journeys/changes/select-routes.ts");
  const { changedLinesIn } = await import("../../journeys/changes/changed-lines.ts");
  const { addsGuard } = await import("../../journeys/changes/added-guards.ts");
  const project = resolve(directory, file.start.directory ?? ".");
  const changes = changesSince(ref, project, flag);
  const inRepository = (path: string): string => relative(changes.root, withoutLinks(resolve(path)));
  const journeys = parts.flatMap(({ target }) => Object.values(target.file.journeys ?? {}));
  const snapshots = journeys.flatMap(({ snapshot }) => (snapshot ? resolve(directory, snapshot) : []));
  const ownFile = first.source?.kind === "file" ? [first.source.path ?? []].flat() : [];
  const reports = changes.changed.filter((one) => /\/(history\.ndjson|junit\.xml)$/.test(one)).map(dirname);
  const compared = { ref, base: changes.base };
  const selector = routeSelector(compared, changes, {
    directory: inRepository(project),
    start: leavesOf([file.start, file.work]).map(({ pointer, value }) =>
      pointer.includes("compose") ? `compose ${value}` : String(value),
    ),
    tests: journeys.flatMap((one) => one.file ?? one.suite ?? one.command),
    answers: [...ownFile, ...snapshots, ...known, ...knownPathsOf(first.target)].map(inRepository),
    accepted: Object.keys(file.untestedCode ?? {}),
    outputs: [inRepository(reportDir), ...reports].filter(
      (folder) => !changes.files.some((one) => one.startsWith(`${folder}/`) && !changes.changed.includes(one)),
    ),
  });
  const asksBase = choices.against !== undefined;
  const since = {
    ...selector,
    asksBase,
    ...(asksBase && { isChanged: changedLinesIn(changes), addsGuard: addsGuard(changes) }),
  };
  const marked = (part: TargetPart): TargetPart => ({ ...part, target: { ...part.target, since } });
  return [marked(first), ...others.map(marked)];
}

export function flagOf({ against }: Pick<SinceChoices, "against">): "--against" | "--since" {
  return against === undefined ? "--since" : "--against";
}
