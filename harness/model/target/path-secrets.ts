/** Finds URL path segments that look like credentials, based on their format and the preceding segment. */
import { snakeCased } from "../../core/snake-cased.ts";
import { isUuid } from "../text/ids.ts";

/** Path words that are followed by a token and never by an object id, so even a UUID after them is a secret. */
const TAKES_TOKEN = /(^|_)(reset|magic|token|password|otp|unsubscribe|secret)(_|$)|^(verify|confirm)_?e?mail/;
/** Path words that are followed by either a token or an object id. */
export const MAY_TAKE_TOKEN =
  /(^|_)(verif|confirm|activat|invit|recover|unlock|magic|reset|token|share|sign_?in|log_?in|auth$|(web)?hook$|join$)/;
const TAKES_DIGITS = /(^|_)(otp|totp|pin|passcode|2fa|mfa)$/;
/** Matches a bot token: a number, a colon, and a secret. Excludes custom methods such as `/jobs/7:cancel`. */
const BOT_TOKEN = /^bot\d+(:|%3A)[\w-]+$|^\d+(:|%3A)(?![a-z]+([A-Z][a-z]+){0,3}$)[\w-]{16,}$/;
/** Matches an object id, such as `ord_8Fk2`, a ULID, or a MongoDB id. */
const OBJECT_ID = /^[a-z]{2,10}_|^0[\dA-HJKMNP-TV-Z]{25}$|^[\da-f]{24}$/;
const FILE_NAME = /\.[a-z]{1,5}(:\d+)*$/;
/** Matches a text that is longer than usual ids, and mixes lower case, upper case, and digits. */
const RANDOM = /^(?=.*[a-z])(?=.*[A-Z])(?=.*\d)(?=.*[a-zA-Z\d]{12})[\w-]{32,}$/;
/** Word fragments that mark a segment as joined words and not a token, as in `/auth/resendverification`. */
const WORDS = /passw|verif|mail|phone|account|request|confirm|subscri|auth|regist|check|token|code|user|tion|ment/;

export interface PathSecret {
  readonly value: string;
  /** The path segment before the secret. */
  readonly after: string;
}

/** `path` may be a whole URL. Its query is not searched. */
export function secretsInPath(path: string): readonly PathSecret[] {
  const parts = path.replace(/^\w+:\/\/[^/]*|[?#;].*/gs, "").split("/");
  return parts.flatMap((value, index) => {
    const after = parts[index - 1] ?? "";
    // Skips a user id between the keyword and the token, as in `/reset/7/TOKEN`.
    const word = /^\d+$|^[A-Z]\w{1,3}$/.test(after) ? (parts[index - 2] ?? "") : after;
    return index > 0 && isCredential(value, snakeCased(word)) ? { value, after } : [];
  });
}

function isCredential(part: string, word: string): boolean {
  if (BOT_TOKEN.test(part)) return true;
  if (/^\d+$/.test(part)) return part.length >= 4 && TAKES_DIGITS.test(word);
  if (FILE_NAME.test(part)) return false;
  if (TAKES_TOKEN.test(word)) return isUuid(part) || isOpaque(part);
  if (isUuid(part) || OBJECT_ID.test(part)) return false;
  return RANDOM.test(part) || isRandomLetters(part) || (MAY_TAKE_TOKEN.test(word) && isOpaque(part));
}

/** Detects random letters by their low share of vowels. */
function isRandomLetters(part: string): boolean {
  if (!/^[a-z]{16,}$/.test(part) || WORDS.test(part) || !/[^aeiou]{5}/.test(part)) return false;
  return 4 * part.replace(/[^aeiou]/g, "").length < part.length;
}

/** Whether the segment looks random, as opposed to a word or to words in kebab-case or camelCase. */
function isOpaque(part: string): boolean {
  if (!/^[\w.~%=-]{8,}$/.test(part)) return false;
  return part.split(/[-_.~]/).some((run) => {
    if (/\d/.test(run)) return /[a-z]/i.test(run) && (part.length >= 16 || /\d\D+\d/.test(run)) && run.length >= 8;
    if (/[a-z]/.test(run) && /[A-Z]/.test(run))
      return run.length >= 8 && !/^[a-z]*([A-Z]{1,4}[a-z]{2,})*[A-Z]{0,4}$/.test(run);
    const letters = run.toLowerCase();
    return run.length > 22 || (!WORDS.test(letters) && (run.length >= 16 || /[^aeiouy]{6}/.test(letters)));
  });
}
