/** `--verbose` sets this variable. */
export function isVerbose(): boolean {
  return !["", "0", "false"].includes(process.env["IDEMPROOF_VERBOSE"] ?? "");
}
