/** What every MySQL server that Idemproof starts has in common, whether it is a program or a container. */

export const DATABASE = "idemproof";

/**
 * Many services refuse an empty password, so they get this user, with all privileges. `root` has no password. The
 * password is fixed, because snapshots hold it. Logs hide it, so it must not be a common word.
 */
export const SERVICE_LOGIN = { user: "idemproof", password: "Idemproof-Test-1" };

/** Without a settings file, MariaDB before 11.6 uses latin1. Distributions and images use utf8mb4. */
export const CHARACTER_SET = "--character-set-server=utf8mb4";
