/** Opens a file in the user's browser. */
import { spawn } from "node:child_process";

const OPENERS: Readonly<Record<string, readonly [command: string, ...first: string[]]>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};

/** Without a desktop there is no browser to open. That changes no verdict, so it only prints a message. */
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
