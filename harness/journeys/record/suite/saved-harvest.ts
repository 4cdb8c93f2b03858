/**
 * Keeps a harvest for the next run. Its cookies, tokens, and passwords work only with their exact bytes, and any cell
 * may hold one. So the whole file is encrypted, with a key that is not in the project.
 */

import { createCipheriv, createDecipheriv, createHash, randomBytes, randomUUID } from "node:crypto";
import { link, mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { messageOf } from "../../../core/fail.ts";
import { warn } from "../../../core/warning.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Harvest } from "./harvest.ts";
import { projectDigestOf } from "./project-digest.ts";

/** Raise this number when `Harvest` changes. A file of another format makes the suite run again. */
const FORMAT = 2;
const CIPHER = "aes-256-gcm";
const BYTES = { nonce: 12, tag: 16 };
/** Requests have nearly the same rows, and only a large window finds those. */
const COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 24 } };

export class SavedHarvest {
  readonly #path: string;
  /** The file opens only with the same digest of the project. */
  readonly #project: Buffer;

  constructor(target: Target, name: string) {
    this.#path = join(
      target.directory,
      ".idemproof",
      "suites",
      `${encodeURIComponent(`${target.file.name}.${name}`)}.harvest`,
    );
    this.#project = Buffer.from(
      `${FORMAT} ${projectDigestOf(target, target.file.journeys?.[name]?.suite ?? "") ?? randomUUID()}`,
    );
  }

  /** Resolves to undefined if the file is missing, is of other code, has another key, or is damaged. The suite then runs again. */
  async read(): Promise<Harvest | undefined> {
    try {
      const bytes = await readFile(this.#path);
      const decipher = createDecipheriv(CIPHER, await keyOfUser(), bytes.subarray(0, BYTES.nonce));
      decipher.setAAD(this.#project).setAuthTag(bytes.subarray(-BYTES.tag));
      const packed = Buffer.concat([decipher.update(bytes.subarray(BYTES.nonce, -BYTES.tag)), decipher.final()]);
      return JSON.parse(brotliDecompressSync(packed).toString());
    } catch {
      return undefined;
    }
  }

  async write(harvest: Harvest): Promise<void> {
    try {
      const nonce = randomBytes(BYTES.nonce);
      const cipher = createCipheriv(CIPHER, await keyOfUser(), nonce).setAAD(this.#project);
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
