/** Formats the warning that the service has crashed. */
import type { ReportedCrash } from "../../model/run/service-crash.ts";
import { fewNames } from "./few-names.ts";

/** Says when, with which error, and where to read more. `folder` is the report folder, with its separator. */
export function crashLines({ count, routes, exit, error, log, line }: ReportedCrash, folder = ""): readonly string[] {
  const during = routes.length > 0 ? ` during the trials of ${fewNames(routes)}` : "";
  const ended = exit ? `It logged no error, and ended with ${exit}` : "Handle errors of statements and of connections";
  return [
    `the service crashed ${count === 1 ? "once" : `${count} times`}${during}`,
    error ? `Its last error: ${error}` : ended,
    ...(log ? [`Log: ${folder}${log}${line ? `:${line}` : ""}`] : []),
  ];
}
