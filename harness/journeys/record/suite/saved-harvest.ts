/**
 * Keeps a harvest for the next run. Its cookies, tokens, and passwords work only with their exact bytes, and any cell
 * may hold one. So the whole file is encrypted, with a key that is not in the project.
 */
import { createCipheriv, createDecipheriv, createHash, randomBytes } from "node:crypto";
import { link, mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { messageOf } from "../../../core/fail.ts";
import { warn } from "../../../core/warning.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Harvest } from "./harvest.ts";
import { testsDigestOf } from "./test-files.ts";

/** Raise it when `Harvest` changes, or what the hooks keep. */
const FORMAT = 1;
const CIPHER = "aes-256-gcm";
const BYTES = { nonce: 12, tag: 16 };
/** Requests have nearly the same rows, and only a large window finds those. */
const COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 24 } };

export class SavedHarvest {
  readonly #path: string;
  /** The file opens only for the same tests. */
  readonly #tests: Buffer;

  constructor(target: Target, name: string) {
    this.#path = join(
      target.directory,
      ".idemproof",
      "suites",
      `${encodeURIComponent(`${target.file.name}.${name}`)}.harvest`,
    );
    this.#tests = Buffer.from(`${FORMAT} ${testsDigestOf(target, target.file.journeys?.[name]?.suite ?? "")}`);
  }

  /** Undefined: there is none, or it is of other tests, has another key, or is damaged. The suite then runs again. */
  async read(): Promise<Harvest | undefined> {
    try {
      const bytes = await readFile(this.#path);
      const decipher = createDecipheriv(CIPHER, await keyOfUser(), bytes.subarray(0, BYTES.nonce));
      decipher.setAAD(this.#tests).setAuthTag(bytes.subarray(-BYTES.tag));
      const packed = Buffer.concat([decipher.update(bytes.subarray(BYTES.nonce, -BYTES.tag)), decipher.final()]);
      return JSON.parse(brotliDecompressSync(packed).toString());
    } catch {
      return undefined;
    }
  }

  async write(harvest: Harvest): Promise<void> {
    try {
      const nonce = randomBytes(BYTES.nonce);
      const cipher = createCipheriv(CIPHER, await keyOfUser(), nonce).setAAD(this.#tests);
      const sealed = [cipher.update(brotliCompressSync(JSON.stringify(harvest), COMPRESSION)), cipher.final()];
      await writeWhole(this.#path, Buffer.concat([nonce, ...sealed, cipher.getAuthTag()]), rename);
    } catch (error) {
      warn(`the requests of the suite were not saved (${messageOf(error)}), so the next run will run it again`);
    }
  }
}

async function keyOfUser(): Promise<Buffer> {
  const { IDEMPROOF_SUITE_KEY, XDG_CACHE_HOME } = process.env;
  const path = join(XDG_CACHE_HOME || join(homedir(), ".cache"), "idemproof", "suite.key");
  const create = async (): Promise<Buffer> => {
    // If another run has been faster, its key counts. The reading tells any other error.
    await writeWhole(path, randomBytes(32), link).catch(() => undefined);
    return readFile(path);
  };
  return createHash("sha256")
    .update(IDEMPROOF_SUITE_KEY || (await readFile(path).catch(create)))
    .digest();
}

/** Shards on one machine may write at once. */
async function writeWhole(path: string, bytes: Buffer, publish: typeof rename): Promise<void> {
  const draft = `${path}.${randomBytes(4).toString("hex")}`;
  await mkdir(dirname(path), { recursive: true });
  await writeFile(draft, bytes, { mode: 0o600 });
  await publish(draft, path).finally(() => rm(draft, { force: true }));
}
