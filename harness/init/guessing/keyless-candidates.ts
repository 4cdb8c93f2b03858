/** Marks the candidates that may take no key. A route whose code reads a key is never marked, however it behaves. */

import { looksScheduled } from "../../http/samples/route-words.ts";
import { type Candidate, leavesIn, type Written } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";
import { documentedHeaders } from "./documented-requests.ts";
import { handlersIn } from "./handlers.ts";

const KEY_HEADER = /["'`]((?:x-)?idempoten[a-z]+-key)["'`](?!\s*:)/i;
const SECRET = /^(CRON|SCHEDULER|JOBS?|TASKS?|INTERNAL)_\w*(SECRET|TOKEN|KEY)$/;

export function withKeyless(
  candidates: readonly Candidate[],
  files: ProjectFiles,
  { place }: Given,
): readonly Candidate[] {
  const env = mapIn(place, ["start", "env"]);
  const factsOf = candidates.some(({ isKeyAssumed }) => isKeyAssumed) ? handlersIn(files) : null;
  return candidates.map(({ keyless: planned, ...candidate }) => {
    const { method, path, body } = candidate.samples[0];
    if (factsOf === null || !candidate.isKeyAssumed || method !== "POST") return candidate;
    const { key, ignoresBody, code } = factsOf(path);
    if (key === "own") return candidate;
    const keyHeader = files.find(KEY_HEADER)?.match[1]?.toLowerCase();
    const takesBody = !ignoresBody && leavesIn(body).length > 0;
    // A curl line without a key is stronger evidence about its route than shared code that mentions a key.
    const mayReadKey = key === "shared" && !candidate.isFurther;
    // Proposes a scheduled run only if `init` starts the service. On a running service, it would process other people's
    // items.
    if (planned?.setups === undefined || !("start" in place) || !looksScheduled(path, takesBody))
      return mayReadKey ? candidate : { ...candidate, keyless: { ignoresBody, keyHeader } };
    const shown = documentedHeaders(files, path, env);
    const sent = candidate.isFurther ? candidate.samples[0].headers : {};
    const headers = [sent, shown].find((one) => Object.keys(one).length > 0) ?? secretHeader(code, files, env);
    return { ...candidate, keyless: { setups: planned.setups, headers, keyHeader } };
  });
}

/** Guesses the header with the secret that authenticates a scheduler. */
function secretHeader(code: string, files: ProjectFiles, env: Written): Headers {
  const [, secret] = Object.entries(env).find(([name]) => SECRET.test(name)) ?? [];
  if (typeof secret !== "string" || secret.includes("${")) return {};
  const pattern = /\bx[-_](cron|scheduler|job|task|internal)[-_](secret|token|key)\b/i;
  const [header] = pattern.exec(code) ?? files.find(pattern)?.match ?? [];
  return header ? { [header.toLowerCase().replaceAll("_", "-")]: secret } : { authorization: `Bearer ${secret}` };
}
