/** The test values that replace a developer's real secrets and ids. */

/** The secret has 32 characters, so it also works as an AES-256 key. */
export const TEST_SECRET = "idemproof-test-secret-0123456789";
/** A password that meets common complexity rules. */
export const TEST_PASSWORD = "Idemproof-test-1!";
export const TEST_USER_ID = "11111111-1111-4111-8111-111111111111";
