/** Asks whether a route may acknowledge a different request with the first one's object. No experiment can tell. */

import { grouped } from "../../core/grouped.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";

export function identityQuestions(groups: readonly RouteGroup[]): readonly Question[] {
  const asked = groups.map(({ facts }) => facts).filter(({ identity }) => identity?.ignored);
  return [...grouped(asked, ({ journey, route }) => `${journey} ${route}`)].map(([, [facts]]): Question => {
    const { route, identity } = facts;
    const fields = identity?.ignored?.map((field) => `\`${field}\``).join(" or ");
    const parts = (identity?.parts ?? []).map((part) => (part === "path" ? ":id" : part.replaceAll("`", "")));
    return {
      name: `a different request to ${route}`,
      harms: ["lost"],
      message: `${route} ignores a second request without a key that has another ${fields}, and reports a success`,
      choices: [
        { when: "if it must run or be refused", line: answerLine(facts, "routes", "once") },
        {
          when: "if it is the same operation",
          line: answerLine(facts, "routes", `once per ${parts.join(", ") || "user"}`),
        },
      ],
    };
  });
}
