/** Tracks whether a session runs as the user that logged in, or has switched to another role. */

import { isEnd, type Statement } from "../../store-proxy/statement.ts";
import type { SqlStatement } from "./statements.ts";

const SET_ROLE = /^set (?:(local) |session )?(?:role|session authorization)\b ?(?:to |= ?)?(.*)/;
const RESET_ROLE = /^(reset (role|session authorization)|discard all)\b/;
/** The name of the setting may be a bound value, so this matches the text together with its values. */
const SET_CONFIG = /set_config\s*\(\s*'role'|set_config\s*\(\s*\$.*(?<![\w.])role(?![\w.])/is;
const FOR_SESSION = /set_config\s*\(\s*'role'\s*,[^,]+,\s*false/i;

export class SessionRole {
  user = "";
  #ofSession = false;
  #ofTransaction: boolean | null = null;

  /** `parameters` is the text of the startup message. */
  login(parameters: string): void {
    this.user = /\0user\0([^\0]+)/.exec(parameters)?.[1] ?? "";
    this.#ofSession = /\0role\0|\brole=/.test(parameters);
  }

  /** Call this for each group, in order. Returns the statements that run as `user`. `values` are the bound values. */
  ofUser(statements: readonly SqlStatement[], values: string): readonly Statement[] {
    return statements.flatMap(({ statement }) => {
      const isSwitched = this.#ofTransaction ?? this.#ofSession;
      this.#note(statement, values);
      return isSwitched ? [] : statement;
    });
  }

  #note(statement: Statement, values: string): void {
    const { text } = statement;
    const [isSet, isLocal, role = ""] = SET_ROLE.exec(text) ?? [];
    if (isSet) this.#switch(!["none", "default"].includes(role), isLocal !== undefined);
    else if (RESET_ROLE.test(text)) this.#switch(false, false);
    else if (text.includes("set_config") && SET_CONFIG.test(values)) this.#switch(true, !FOR_SESSION.test(values));
    else if (isEnd(statement)) this.#ofTransaction = null;
  }

  #switch(isSwitched: boolean, isLocal: boolean): void {
    this.#ofTransaction = isLocal ? isSwitched : null;
    if (!isLocal) this.#ofSession = isSwitched;
  }
}
