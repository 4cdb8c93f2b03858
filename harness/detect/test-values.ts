/** The test values that replace a developer's real secrets and ids. */

/** 32 characters, which also suits a key for AES-256. */
export const TEST_SECRET = "idemproof-test-secret-0123456789";
/** It meets the usual rules for passwords. */
export const TEST_PASSWORD = "Idemproof-test-1!";
export const TEST_USER_ID = "11111111-1111-4111-8111-111111111111";
