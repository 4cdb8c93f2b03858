/**
 * Proposes a `scheduled` operation for each program or route that a scheduler starts. The operation's `setup` is a
 * request that `init` has already tried.
 */
import { basename } from "node:path";
import { type Candidate, operationName, ranked, type Sample, type Written } from "../../http/samples/sample.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { type Maker, makersAmong, stepsOf } from "../keyless/makers.ts";
import { formsOf } from "../keyless/setups.ts";
import { scheduledJobsIn, scheduledRoutesIn } from "../project/scheduled-jobs.ts";
import { pythonStack } from "../project/stacks/python-stack.ts";
import type { Given, KeylessOperation, Proposal } from "../proposal/proposal.ts";
import { headersWith } from "./documented-requests.ts";
import { handlersIn } from "./handlers.ts";

type Job = Pick<KeylessOperation, "name" | "line" | "command"> & {
  readonly place: string;
  readonly code: string;
  readonly request?: Sample;
};

/**
 * `isAlone` means that the file has no other operation. Otherwise the jobs are commented out, because a wrong guess
 * would make the run inconclusive.
 */
export function scheduledCommands(
  given: Given,
  candidates: readonly Candidate[],
  files: ProjectFiles,
  isAlone: boolean,
  proposal?: Pick<Proposal, "key" | "operations">,
): readonly KeylessOperation[] {
  if (!("start" in given.place) || "compose" in mapIn(given.place, ["start"])) return [];
  const own = JSON.stringify(given.own?.["operations"] ?? {});
  const tried = proposal?.operations.map((one) => ({ ...one, key: { placement: proposal.key.value } })) ?? [];
  const makers = candidates.flatMap((one) => makersAmong([one], tried).map((maker) => ({ ...maker, line: one.line })));
  const isNew = ({ line }: Job) =>
    !own.includes(line.replace(/^\S+ /, "")) && !candidates.some((one) => one.line === line);
  return jobsIn(given, files)
    .filter(isNew)
    .flatMap(({ place, code, request, ...job }, index) => {
      const isRead = ({ line }: Pick<Job, "line">) =>
        line.split(/[ /]/).some((word) => word.length > 3 && code.includes(word));
      const [maker] = ranked(makers, (one) => Number(!isRead(one)));
      if (maker === undefined) return [];
      const guess = `${place} starts it, and init did not. Its \`setup\` is a guess: ${maker.line} must make one item due`;
      return {
        ...job,
        sample: { ...(request ?? maker.sample), ownSetup: setupOf(maker) },
        lines: { scheduled: { value: true, seen: `from ${place}` } },
        ...(isAlone && index === 0
          ? { note: guess }
          : { whyOff: `${guess}. If it does, remove the # before its lines` }),
      };
    });
}

function jobsIn(given: Given, files: ProjectFiles): readonly Job[] {
  const programs = scheduledJobsIn(files).map(({ place, script, command }) => ({
    place,
    name: operationName(basename(script).replace(/\.\w+$/, "")),
    line: command,
    command: (command.startsWith("python3") && pythonStack(files)?.local?.(command)) || command,
    code: files.text(script),
  }));
  const routes = scheduledRoutesIn(files).map(({ place, line, method, path }) => ({
    place,
    name: operationName(path),
    line: `${method} ${path}`,
    request: { method, path, headers: headersWith(line, mapIn(given.place, ["start", "env"])), body: "" },
    code: handlersIn(files)(path).code,
  }));
  return [...programs, ...routes];
}

function setupOf(maker: Maker): Written {
  const keyHeader = maker.key && "header" in maker.key ? maker.key.header : undefined;
  return formsOf({ ...maker.sample, ownSetup: stepsOf(maker, "item") }, keyHeader)[0]?.ownSetup ?? {};
}
