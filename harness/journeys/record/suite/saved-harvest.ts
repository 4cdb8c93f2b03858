/**
 * Keeps a harvest for the next run. Its cookies, tokens, and passwords work only with their exact bytes, and any cell
 * may hold one. So the whole file is encrypted, with a key that is not in the project.
 */

import { createCipheriv, createDecipheriv, createHash, randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { messageOf } from "../../../core/fail.ts";
import { orElse } from "../../../core/or-else.ts";
import { replaceFiles } from "../../../core/replace-files.ts";
import { warn } from "../../../core/warning.ts";
import type { Target } from "../../../model/target/target.ts";
import { beginFingerprint, type Fingerprint, type TakenFingerprint } from "../../../service/inputs/fingerprint.ts";
import type { Harvest } from "./harvest.ts";

/** Raise this number when `Harvest` changes. A file of another format makes the suite run again. */
const FORMAT = 4;
const CIPHER = "aes-256-gcm";
const BYTES = { nonce: 12, tag: 16 };
/** Requests have nearly the same rows, and only a large window finds those. */
const COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 24 } };

export const NONE_FITS = "no saved requests fit its tests and the service";

interface Saved {
  readonly harvest: Harvest;
  /** A change to the service or to a package can lead an old test to a new write. */
  readonly fingerprint: Fingerprint;
}

export class SavedHarvest {
  readonly #path: string;
  /** The file opens only with the same command and settings. */
  readonly #settings: Buffer;
  /** A text says why the code cannot be compared. */
  readonly #present: TakenFingerprint | string;

  constructor(target: Target, name: string) {
    this.#path = join(
      target.directory,
      ".idemproof",
      "suites",
      `${encodeURIComponent(`${target.file.name}.${name}`)}.harvest`,
    );
    const { env = {}, files = {} } = target.file.start ?? {};
    const command = target.file.journeys?.[name]?.suite ?? "";
    const settings = [FORMAT, command, ...[env, files].map((one) => Object.entries(one).sort())];
    this.#settings = Buffer.from(JSON.stringify(settings));
    try {
      this.#present = beginFingerprint(target, { salt: "", commands: [command] })();
    } catch (error) {
      this.#present = messageOf(error);
    }
  }

  /** Resolves to the harvest, or to the reason why the suite must run again. */
  async read(): Promise<Harvest | string> {
    if (typeof this.#present === "string") return this.#present;
    const saved = await this.#open();
    if (saved === undefined) return NONE_FITS;
    const [changed] = this.#present.changesSince(saved.fingerprint);
    return changed === undefined ? saved.harvest : `${NONE_FITS}: ${changed} changed`;
  }

  /** Resolves to undefined if the file is missing, is of other settings, has another key, or is damaged. */
  async #open(): Promise<Saved | undefined> {
    try {
      const bytes = await readFile(this.#path);
      const decipher = createDecipheriv(CIPHER, await keyOfUser(), bytes.subarray(0, BYTES.nonce));
      decipher.setAAD(this.#settings).setAuthTag(bytes.subarray(-BYTES.tag));
      const packed = Buffer.concat([decipher.update(bytes.subarray(BYTES.nonce, -BYTES.tag)), decipher.final()]);
      return JSON.parse(brotliDecompressSync(packed).toString());
    } catch {
      return undefined;
    }
  }

  async write(harvest: Harvest): Promise<void> {
    if (typeof this.#present === "string") return;
    const saved: Saved = { harvest, fingerprint: this.#present.fingerprint };
    try {
      const nonce = randomBytes(BYTES.nonce);
      const cipher = createCipheriv(CIPHER, await keyOfUser(), nonce).setAAD(this.#settings);
      const sealed = [cipher.update(brotliCompressSync(JSON.stringify(saved), COMPRESSION)), cipher.final()];
      replaceFiles([
        { path: this.#path, content: Buffer.concat([nonce, ...sealed, cipher.getAuthTag()]), mode: 0o600 },
      ]);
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
    orElse(() => replaceFiles([{ path, content: randomBytes(32), mode: 0o600, mustBeNew: true }]), undefined);
    return readFile(path);
  };
  return createHash("sha256")
    .update(IDEMPROOF_SUITE_KEY || (await readFile(path).catch(create)))
    .digest();
}
