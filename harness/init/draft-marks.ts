/** The comments by which a draft tells the next `init` something. They are a file format: their words must not change. */

/** Follows `DATABASE_URL`. That line is still a guess of `init`, and not the user's. */
export const ASSUMED_POSTGRES = "an empty database for each run, in case the service uses one";
/** The service may have used a store that is not one of the run. To fix that, the user may let it read a new variable. */
export const NEW_VARIABLES = "the next init looks for new variables in the code";

const ASSUMED_LINE = new RegExp(`^ *DATABASE_URL: .*\\$\\{postgres.* # ${ASSUMED_POSTGRES}\\r?\\n`, "m");
/** Earlier releases wrote no mark, and only these messages. */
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
