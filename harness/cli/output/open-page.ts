/** Opens a file in the user's browser. */
import { spawn } from "node:child_process";

const OPENERS: Readonly<Record<string, readonly [command: string, ...first: string[]]>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};

/**
 * Only prints a message if no browser can be opened, as on a machine without a desktop. The verdict is not affected.
 */
export async function openPage(path: string): Promise<void> {
  const [command, ...first] = OPENERS[process.platform] ?? ["xdg-open"];
  const isOpen = await new Promise<boolean>((settle) => {
    const opener = spawn(command, [...first, path], { stdio: "ignore", detached: true });
    opener.once("error", () => settle(false));
    opener.once("spawn", () => settle(true));
    opener.unref();
  });
  if (!isOpen)
    console.error(`idemproof: ${command} was not found, so the report was not opened. Open ${path} in a browser`);
}
