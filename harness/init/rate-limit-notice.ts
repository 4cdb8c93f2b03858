/** Tells the user which variables may raise the service's rate limit, after a run has hit that limit. */
import { resolve } from "node:path";
import type { Target } from "../model/target/target.ts";
import { ProjectFiles } from "../service/source/project-files.ts";
import { rateLimitVariables } from "./recovery/rate-limit.ts";

export function rateLimitNotice({ directory, file }: Target): string {
  const names = rateLimitVariables(new ProjectFiles(resolve(directory, file.start?.directory ?? ".")));
  return names.length > 0
    ? `to raise the service's rate limit, set ${names.map((name) => `start.env.${name}`).join(" or ")} in the target file`
    : "found no variable for the service's rate limit. Let the code read its limit from one, and set that in start.env";
}
