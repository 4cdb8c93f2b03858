/** Whether verbose output is on. `--verbose` sets the environment variable that this reads. */
export function isVerbose(): boolean {
  return !["", "0", "false"].includes(process.env["IDEMPROOF_VERBOSE"] ?? "");
}
