/** Whether stdout is a terminal that shows colours, and whose user has not turned them off (https://no-color.org). */
export function hasColor(): boolean {
  return process.stdout.isTTY === true && !process.env["NO_COLOR"] && !isDumb();
}

/** Whether the terminal prints escape codes as text, as in Emacs. */
export function isDumb(): boolean {
  return process.env["TERM"] === "dumb";
}
