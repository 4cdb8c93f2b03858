/** Raises the hard-coded limit of a project's own rate limiter, in a copy of the code. */

import type { Written } from "../../../http/samples/sample.ts";
import { isAside, type ProjectFiles } from "../../../service/source/project-files.ts";
import { mapIn } from "../../../target-file/file-value.ts";
import { withCopy, withoutCopy } from "./edited-copy.ts";
import { upperName } from "./env-values.ts";
import { codeFiles } from "./settings.ts";

const REFUSES = /\b429\b|too_?many_?requests/i;
const LIMITS = /rate.?limit|throttl/i;
const NUMBER = /\b(\w+)(?:: *(?:number|int))? *[:=] *[1-9][\d_]* *(?=[,;)}#]|\/\/|$)/gm;
const LIMIT =
  /^_?(DEFAULT_)?(RATE_?LIMIT(_(MAX|COUNT|REQUESTS))*|MAX_(REQUESTS?|REQS?)|REQUESTS?_LIMIT|REQUESTS(?=_PER))(_PER_[A-Z]+)?$/;
const RAISED = "1000000";

/** Returns null if the code has no hard-coded limit, or cannot run in a copy. */
export function withRaisedLimit(start: Written, files: ProjectFiles): Written | null {
  const edited = codeFiles(files).flatMap((file) => {
    const text = file.lines.join("\n");
    if (isAside(file.path) || !REFUSES.test(text) || !LIMITS.test(`${file.path} ${text}`)) return [];
    const names = [...text.matchAll(NUMBER)].map(([, name = ""]) => name).filter((one) => LIMIT.test(upperName(one)));
    const edits = [...new Set(names)].map(
      (name) => `s~(^|[^[:alnum:]_])(${name}(: *[a-z]+)? *[:=] *)[1-9][0-9_]*~\\1\\2${RAISED}~`,
    );
    return edits.length === 0 ? [] : [[file, edits] as const];
  });
  return withCopy(start, files, edited, []);
}

/** Returns null if the service does not run in a copy, or needs the copy for more than the limit. */
export function withoutRaisedLimit(start: Written): Written | null {
  const edits = Object.entries(mapIn(start, ["files"]))
    .filter(([name]) => name.endsWith(".sed"))
    .flatMap(([, text]) => String(text).match(/^[^#\n].*/gm) ?? []);
  return edits.length > 0 && edits.every((one) => one.endsWith(`${RAISED}~`)) ? withoutCopy(start) : null;
}
