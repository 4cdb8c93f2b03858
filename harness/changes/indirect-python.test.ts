import { expect, test } from "vitest";
import { selectedAfter } from "../dev/testing/marked-project.ts";

const routes = { join: ["users"], pay: ["payments"], ship: ["parcels"], refund: ["refunds"] };
const SHARED = `policy = Policy()
OPEN = {"new"}
RULES = {"pay": {}}
STRICT = True
db = connect()
bus = Emitter()
def loosen():
    global STRICT
    STRICT = False
def extend(states):
    states.add("paid")
@lru_cache
def current():
    return Policy()
`;

/**
 * Returns the selected routes for the given code, in which `«old|new»` marks the change. `POST /pay` runs its code only
 * after an error.
 */
function selected(top: string, join: string, pay: string): string {
  const text = `from shared import policy, OPEN, RULES, db, bus, loosen, extend, current
from flask import g
import os, shared
${top}
@app.post("/join")  #@join
def join(request, rules: Policy = Depends(current)):
    ${join}
@app.post("/pay")  #@pay
def pay(request):
    try:
        work()
    except Conflict:
        ${pay}
@app.post("/ship")  #@ship
def ship():
    db.add(policy.tries)
    bus.emit("shipped")
@app.post("/refund")  #@refund
def refund():
    pass
`;
  const version = (group: string): string => text.replace(/«(.*?)\|(.*?)»/gs, group);
  const files = { "app.py": version("$1"), "shared.py": SHARED };
  return selectedAfter({ files, routes, unloaded: /smoke/ }, { "app.py": version("$2") });
}

const READS = "check(policy.keyless, OPEN, RULES, shared.STRICT, current().lease, request.app.state.strict)";

test.each([
  ["policy.keyless = True", "join pay"],
  ['setattr(policy, "keyless", True)', "join pay ship"],
  ["shared.STRICT = False", "join pay"],
  ["f = OPEN; f.add(1)", "join pay"],
  ["f = OPEN; f -= {1}", "join pay"],
  ['del RULES["pay"]', "join pay"],
  ["for rule in RULES.values(): rule.clear()", "join pay"],
  ["loosen()", "join pay"],
  ["extend(states=OPEN)", "join pay"],
  ["rules.lease = 0", "join pay"],
  ["request.app.state.strict = False", "join pay"],
  ['os.environ["STRICT"] = ""', "all"],
  ["f = OPEN.copy(); f.add(1); OPEN2 = 1; g.user = 1", "join"],
  ["row = db.get(1); row.keyless = True; db.add(row); os.remove(row)", "join"],
])("a handler with a new `%s` selects %s", (join, expected) => {
  expect(selected("", `«pass|${join}»`, READS)).toBe(expected);
});

const AUDIT = "def audit():  #@join\n    return «1|2»\n";
const decorated = (decorator: string): string => `@${decorator}  #@join\ndef audit():\n    return «1|2»`;
const job = (query: string): string => `def poll():  #@idle\n    run(${query})\n    run("update users set n = «1|2»")`;

test.each([
  ["a new constant that changes an import", "«|x = extend(OPEN)»", READS, "pay"],
  [
    "a cache of a class",
    "class Keys:\n    used = {}\n    def drop(self):  #@join\n        «pass|self.used.clear()»\n    def has(self):  #@pay\n        return self.used",
    "pass",
    "join pay",
  ],
  ["a task, beside other users of its queue", decorated("db.task(bind=True)"), "audit.delay()", "join pay"],
  [
    "a method with `error` in its name",
    "class Rows:\n    @classmethod  #@join\n    def get_or_error(cls):\n        return «1|2»",
    "Rows.get_or_error()",
    "join pay",
  ],
  ["a listener", `${AUDIT}bus.on("x", audit)`, 'bus.emit("x")', "join pay"],
  ["a decorated listener", decorated('bus.on("x")'), 'bus.emit("x")', "join pay"],
  ["the receiver of a signal", `undone = Signal()\n${decorated("receiver(undone)")}`, "undone.send()", "join pay"],
  ["the receiver of a library's signal", `${AUDIT}request_aborted.connect(audit)`, "pass", "all"],
  ["a function in a table", `${AUDIT}HOOKS = {"undo": audit}`, "HOOKS[kind]()", "join pay"],
  ["a job with a constant table", `TABLE = "payments"\n${job('f"select 1 from {TABLE}"')}`, "pass", "join pay"],
  ["a job with an unknown table", job('"select 1 from %s join users" % name()'), "pass", "all"],
  [
    "a property of an error",
    "class Busy(HTTPException):\n    @property\n    def tries(self):\n        return «1|2»",
    "raise Busy()",
    "pay",
  ],
  [
    "a method that is called by its name",
    "class Keys:\n    def free(self):  #@join\n        return «1|2»",
    'getattr(keys, "free")()',
    "join pay",
  ],
  [
    "the end of a context manager",
    "class Lock:\n    def __exit__(self):  #@join\n        return «1|2»",
    "with Lock(): undo()",
    "join pay",
  ],
])("a change of %s selects the routes that depend on it", (_, top, pay, expected) => {
  expect(selected(top, "audit()", pay)).toBe(expected);
});
