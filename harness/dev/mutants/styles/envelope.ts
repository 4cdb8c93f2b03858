/** Puts each response inside a 200 with a numeric code. The service does that in its own process, as a middleware would. */
import type { Random } from "../../../core/random.ts";
import { languageOf } from "../operators/source.ts";
import type { Files } from "../service.ts";

interface Envelope {
  /** The names of the two fields. */
  readonly code: string;
  readonly data: string;
  /** The code of each success. */
  readonly success: number;
  /** The code of an error is its HTTP status times this number. */
  readonly factor: number;
  /** The path of webhooks. They keep their status, because a provider reads nothing else. */
  readonly hooks: string;
}

/** `main` is the path of the file that starts the server. */
export function enveloped(files: Files, main: string, hooks: string, random: Random): Files {
  const envelope = {
    code: random.pick(["code", "ret", "zuv"]),
    data: random.pick(["data", "result", "goj"]),
    success: random.pick([0, 1, 200]),
    factor: random.pick([1, 101, -1]),
    hooks,
  };
  const path = "web.py" in files ? "web.py" : main;
  const wrap = { javascript: inNode, go: inGo, python: path === main ? inFastApi : inWebPy }[languageOf(path)];
  return {
    ...files,
    [path]: wrap(files[path] ?? "", envelope),
    "unwrap.mjs": inClient(envelope),
    "smoke.mjs": `import "./unwrap.mjs";\n${files["smoke.mjs"]}`,
  };
}

function inClient({ code, data, success, hooks }: Envelope): string {
  return `const plain = fetch;
globalThis.fetch = async (...all) => {
  if (all[0].includes("${hooks}")) return plain(...all);
  const body = await (await plain(...all)).json();
  return Response.json(body.${data}, { status: body.${code} === ${success} ? 200 : 500 });
};
`;
}

function inNode(source: string, { code, data, success, factor, hooks }: Envelope): string {
  return `import { ServerResponse } from "node:http";
{
  const { writeHead, end } = ServerResponse.prototype;
  ServerResponse.prototype.writeHead = function (status, { "content-length": _, ...headers } = {}) {
    if (this.req.url.startsWith("${hooks}")) return writeHead.call(this, status, headers);
    this.inner = status < 300 ? ${success} : status * ${factor};
    return writeHead.call(this, 200, headers);
  };
  ServerResponse.prototype.end = function (text) {
    if (this.inner === undefined) return end.call(this, text);
    return end.call(this, \`{"${code}":\${this.inner},"${data}":\${text || null}}\`);
  };
}
${source}`;
}

function inWebPy(source: string, { code, data, success, factor }: Envelope): string {
  return source.replace(
    /def respond\(self, (\w+): int, (\w+): dict.*\n( +)/,
    `$&$1, $2 = 200, {"${code}": ${success} if $1 < 300 else $1 * ${factor}, "${data}": $2}\n$3`,
  );
}

function inFastApi(source: string, { code, data, success, factor }: Envelope): string {
  return `${source}

@app.middleware("http")
async def wrap(request, proceed):
    try:
        inner = await proceed(request)
        status, text = inner.status_code, b"".join([part async for part in inner.body_iterator])
    except Exception:
        status, text = 500, b""
    return JSONResponse({"${code}": ${success} if status < 300 else status * ${factor}, "${data}": json.loads(text or "null")})
`;
}

function inGo(source: string, { code, data, success, factor }: Envelope): string {
  const wrapped = source
    .replace("import (", 'import (\n\t"net/http/httptest"')
    .replace(/(ListenAndServe\(.*), nil\)/, "$1, http.HandlerFunc(wrap))");
  return `${wrapped}
func wrap(w http.ResponseWriter, r *http.Request) {
	inner := httptest.NewRecorder()
	http.DefaultServeMux.ServeHTTP(inner, r)
	outer := map[string]any{"${code}": ${success}, "${data}": inner.Body.String()}
	if inner.Code >= 300 {
		outer["${code}"] = inner.Code * ${factor}
	}
	if json.Valid(inner.Body.Bytes()) {
		outer["${data}"] = json.RawMessage(inner.Body.Bytes())
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(outer)
}
`;
}
