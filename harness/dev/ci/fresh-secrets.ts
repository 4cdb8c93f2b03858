/**
 * Runs before every test file. The files of a worker share their modules, and secrets belong to the whole process.
 * Without this, the order of the files would decide which texts a test finds redacted.
 */
import { forgetSecrets } from "../../model/target/secrets.ts";

forgetSecrets();
