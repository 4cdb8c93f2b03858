/** Opens a V8 inspector session in this thread. Its requests are answered synchronously. */
export type Ask = <Result>(method: string, parameters?: object) => Result | undefined;

function openInspector(): { readonly ask: Ask; readonly session: import("node:inspector").Session } {
  const { Session }: typeof import("node:inspector") = require("node:inspector");
  const session = new Session();
  session.connect();
  const ask = <Result,>(method: string, parameters = {}) => {
    let result: Result | undefined;
    session.post(method, parameters, (_, given) => {
      result = given as Result | undefined;
    });
    return result;
  };
  return { ask, session };
}

const exported = { openInspector };
export type Exports = typeof exported;
module.exports = exported;
