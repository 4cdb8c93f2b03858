import { onceForText } from "./once-for.ts";

/** Converts a name to snake case: `user[apiKey]` becomes `user_api_key`. */
export const snakeCased = onceForText((name: string): string =>
  name
    .replaceAll(/(?<=[a-z])(?=[A-Z])|\W+/g, "_")
    .replace(/_$/, "")
    .toLowerCase(),
);
