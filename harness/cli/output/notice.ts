/** Puts notices above the last line of a readable report, where people look for the verdict. */
export function withNotice(report: string, ...notices: readonly (string | null | undefined)[]): string {
  const lines = notices.flatMap((line) => (line ? `${line}\n` : []));
  const last = report.lastIndexOf("\n", report.length - 2) + 1;
  return report.slice(0, last) + lines.join("") + report.slice(last);
}
