/** Finds Chromium as its users install it, for tests that look at a page. */
import { programPath } from "./programs.ts";

/** The full path. Null: there is none on PATH. */
export function chromiumPath(): string | null {
  return programPath("chromium", "chromium-browser", "google-chrome");
}
