/**
 * Comments in a draft target file that the next `init` reads. They are a file format, so their words must not change.
 */

/** Marks the `DATABASE_URL` line as a guess of `init` that the user has not confirmed. */
export const ASSUMED_POSTGRES = "an empty database for each run, in case the service uses one";
/**
 * Marks a draft whose service may have used a store outside the run. The user may fix that by adding a variable to the
 * code.
 */
export const NEW_VARIABLES = "the next init looks for new variables in the code";

const ASSUMED_LINE = new RegExp(`^ *DATABASE_URL: .*\\$\\{postgres.* # ${ASSUMED_POSTGRES}\\r?\\n`, "m");
/** Recognises drafts from earlier releases, which have these messages instead of the `NEW_VARIABLES` comment. */
const OF_OLDER_DRAFTS = /^# (FIX: .*(sandbox|a database of)|the sandbox blocked|the service tried to)/m;

export function hasAssumedPostgres(draft = ""): boolean {
  return ASSUMED_LINE.test(draft);
}

export function withoutAssumedPostgres(draft = ""): string {
  return draft.replace(ASSUMED_LINE, "");
}

export function expectsNewVariables(draft = ""): boolean {
  return draft.includes(`# ${NEW_VARIABLES}`) || OF_OLDER_DRAFTS.test(draft);
}
