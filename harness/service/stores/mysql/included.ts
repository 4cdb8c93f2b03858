/** What every MySQL server that Idemproof starts has in common, whether it is a program or a container. */

export const DATABASE = "idemproof";

/**
 * A login with all privileges, because `root` has no password and many services reject an empty one. The password is
 * fixed, because snapshots contain it. It is redacted from logs, so it must not be a common word.
 */
export const SERVICE_LOGIN = { user: "idemproof", password: "Idemproof-Test-1" };

/** Without a settings file, MariaDB before 11.6 uses latin1. Distributions and images use utf8mb4. */
export const CHARACTER_SET = "--character-set-server=utf8mb4";
