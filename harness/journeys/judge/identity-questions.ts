/** Asks what a route promises, where its trials have shown a behaviour that is right under only one meaning. */

import { firstOfEach, grouped } from "../../core/grouped.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { QuestionGap } from "../../model/run/route-identity.ts";
import { changedRepeatQuestion } from "./changed-repeat.ts";
import { reusedKeyQuestion } from "./client/reused-key.ts";
import { hasUnclearRefusal } from "./mixed-operations.ts";

export function identityQuestions(groups: readonly RouteGroup[]): readonly Question[] {
  const ofGaps = groups.flatMap(({ facts }) => facts.gaps.flatMap(({ question }: QuestionGap) => question ?? []));
  const ofKeys = groups.flatMap((group) =>
    group.trials.flatMap((trial) => (hasUnclearRefusal(group, trial) ? reusedKeyQuestion(group, trial) : [])),
  );
  const ofRepeats = groups.flatMap(({ facts }) => changedRepeatQuestion(facts) ?? []);
  const all = [...ofRepeats, ...aboutIgnoredFields(groups), ...ofKeys, ...ofGaps];
  return firstOfEach(all, ({ name }) => name);
}

function aboutIgnoredFields(groups: readonly RouteGroup[]): readonly Question[] {
  const asked = groups.map(({ facts }) => facts).filter(({ identity }) => identity?.ignored);
  return [...grouped(asked, ({ journey, route }) => `${journey} ${route}`)].map(([, [facts]]): Question => {
    const { route, identity } = facts;
    const fields = identity?.ignored?.map((field) => `\`${field}\``).join(" or ");
    const parts = (identity?.parts ?? []).map((part) => (part === "path" ? ":id" : part.replaceAll("`", "")));
    return {
      name: `a different request to ${route}`,
      harms: ["lost"],
      message: `a second request to ${route} had another ${fields} and no idempotency key. It got a success, but did nothing. Is that a bug?`,
      choices: [
        { when: "if that is a bug, to fail the run", line: answerLine(facts, "routes", "once") },
        {
          when: "if it only repeats the first request",
          line: answerLine(facts, "routes", `once per ${parts.join(", ") || "user"}`),
        },
      ],
    };
  });
}
