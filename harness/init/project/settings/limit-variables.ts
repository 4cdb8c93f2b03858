/** Recognises the variables that raise a rate limit or switch it off. */

const LIMITER = "(RATE_?LIMIT(ER|ING|S)?|THROTTL(E|ING))";
const SIZE =
  /^(\w+_)?(RATE_?LIMIT(ER)?|THROTTLE)(_(MAX|LIMIT|REQUESTS|POINTS|BURST|CAPACITY|RP[SM]|PER_(SECOND|MINUTE)))*$/;
const ENABLES = new RegExp(`(^|_)(${LIMITER}_ENABLED?|(ENABLE|USE)_${LIMITER})$`);
const DISABLES = new RegExp(`(^|_)(${LIMITER}_DISABLED?|(DISABLE|SKIP)_${LIMITER})$`);

export function raisedLimit(name: string, usual: string): string | undefined {
  return SIZE.test(name) && /^\d*$/.test(usual) ? "1000000" : undefined;
}

/** Returns the value that switches a rate limiter off, in the notation of `usual`, such as `0`, `False`, or `false`. */
export function limiterOff(name: string, usual: string): string | undefined {
  const [on, off] = /^[01]$/.test(usual)
    ? ["1", "0"]
    : /^(True|False)$/.test(usual)
      ? ["True", "False"]
      : ["true", "false"];
  return ENABLES.test(name) ? off : DISABLES.test(name) ? on : undefined;
}
