/**
 * Clears the registered secrets before each test file. The files of a Vitest worker share one global list of secrets.
 * Without the reset, redaction in a test would depend on the files that ran before it.
 */
import { forgetSecrets } from "../../model/target/secrets.ts";

forgetSecrets();
