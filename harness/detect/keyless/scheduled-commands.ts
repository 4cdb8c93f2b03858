/** Proposes a scheduled run for each program that a scheduler starts. A request that `init` has tried is its `setup`. */
import { basename } from "node:path";
import type { ProjectFiles } from "../project/project-files.ts";
import { pythonStack } from "../project/python-stack.ts";
import { scheduledJobsIn } from "../project/scheduled-jobs.ts";
import type { Given, KeylessOperation } from "../proposal/proposal.ts";
import { type Candidate, operationName, ranked, type Written, writtenRequest } from "../sample.ts";
import { formsOf, withOwnSteps } from "./setups.ts";

/** `isAlone`: the file has no other operation. Beside one, a wrong guess would make its run inconclusive. */
export function scheduledCommands(
  given: Given,
  candidates: readonly Candidate[],
  files: ProjectFiles,
  isAlone: boolean,
): readonly KeylessOperation[] {
  if (!("start" in given.place) || JSON.stringify(given.place["start"]).includes('"compose"')) return [];
  const own = JSON.stringify(given.own?.["operations"] ?? {});
  const makers = candidates.filter(({ samples }) => /^(POST|PUT)$/.test(samples[0].method));
  return scheduledJobsIn(files).flatMap(({ place, script, command }, index) => {
    const code = files.text(script);
    const isRead = ({ line }: Candidate) => line.split(/[ /]/).some((word) => word.length > 3 && code.includes(word));
    const [maker] = ranked(makers, (one) => Number(!isRead(one)));
    if (maker === undefined || own.includes(command.replace(/^\S+/, ""))) return [];
    const guess = `${place} starts it, and init did not. Its \`setup\` is a guess: ${maker.line} must make one item due`;
    return {
      name: operationName(basename(script).replace(/\.\w+$/, "")),
      line: command,
      command: (command.startsWith("python3") && pythonStack(files)?.local?.(command)) || command,
      sample: { ...maker.samples[0], ownSetup: setupOf(maker) },
      lines: { scheduled: { value: true, seen: `from ${place}` } },
      ...(isAlone && index === 0 ? { note: guess } : { whyOff: `${guess}. If it does, remove the # before its lines` }),
    };
  });
}

function setupOf({ samples, key, isKeyAssumed }: Candidate): Written {
  const sample = withOwnSteps(samples[0]);
  // A PUT makes a new item only under a new name.
  const isNamed = sample.method === "PUT" && !sample.path.includes("${");
  const path = isNamed ? sample.path.replace(/[^/]+(?=\/?$)/, () => "${operation}") : sample.path;
  const item = { request: writtenRequest({ ...sample, path }) };
  const keyHeader = !isKeyAssumed && "header" in key ? key.header : undefined;
  return formsOf({ ...sample, ownSetup: { ...sample.ownSetup, item } }, keyHeader)[0]?.ownSetup ?? {};
}
