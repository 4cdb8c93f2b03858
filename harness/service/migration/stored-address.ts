/**
 * Detects whether a migration or a test stored an address or a path of its own environment. Copies of that data would point to
 * the wrong environment.
 */
import { createReadStream } from "node:fs";
import type { Names } from "../start/target-command.ts";

/**
 * The overlap between searched chunks. It is longer than any address or path, so that a match across two chunks is
 * found.
 */
const OVERLAP_CHARACTERS = 4096;
const FOLDERS = ["scratch", "files", "copy"];
const PORT_NAME = /(^|\.)port$|^(sharedPort|port)\./;
/** The digits of a port alone would also match many ids. */
const BEFORE_PORT = [":", "%3A", "=", " ", '"'];

/**
 * Returns the first placeholder name whose address or path occurs in the file, or null. It cannot find compressed or
 * encrypted values.
 */
export async function addressStoredIn(file: string, names: Names): Promise<string | null> {
  const addresses = Object.entries(names).flatMap(([name, value]) =>
    spellingsOf(name, value).map((text) => ({ name, text })),
  );
  let window = "";
  for await (const chunk of createReadStream(file, { encoding: "latin1", highWaterMark: 1024 * 1024 })) {
    window = window.slice(-OVERLAP_CHARACTERS) + chunk;
    const found = addresses.find(({ text }) => window.includes(text));
    if (found !== undefined) return found.name;
  }
  return null;
}

/** The texts by which a short value may name a port or a folder among these names. */
export function ownAddressesIn(all: readonly Names[]): readonly string[] {
  const texts = all.flatMap(Object.entries).flatMap(([name, value]: [string, string]) => {
    if (FOLDERS.includes(name)) return spellingsOf(name, value);
    const port = PORT_NAME.test(name) ? value : /:(\d{4,5})(?:$|[/?])/.exec(value)?.[1];
    return port ? BEFORE_PORT.map((before) => `${before}${port}`) : [];
  });
  return [...new Set(texts)].filter((text) => text !== "");
}

function spellingsOf(name: string, value: string): readonly string[] {
  // Search only for the last part of these paths. It is random, and is never escaped in any format.
  if (FOLDERS.includes(name)) return value.split("/").slice(-1);
  return PORT_NAME.test(name) && value !== "" ? [`127.0.0.1:${value}`, `localhost:${value}`] : [];
}
