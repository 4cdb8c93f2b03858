/** Finds an installed Chromium, for tests that render a page. */
import { programPath } from "./programs.ts";

/** Returns the full path, or null if Chromium is not on PATH. */
export function chromiumPath(): string | null {
  return programPath("chromium", "chromium-browser", "google-chrome");
}
