import { expect, test } from "vitest";
import { type Edits, selectedAfter } from "../../dev/testing/marked-project.ts";

const routes = {
  join: ["shop_user"],
  pay: ["shop_payment"],
  ship: ["shop_parcel"],
  refund: ["shop_refund", "shop_payment"],
};
const files = {
  "shop/app.py": `from . import signals, views
from .money import Input, Ledger
app = FastAPI()
app.add_middleware(Once)

def session():  #@pay
    yield

@app.post("/pay")  #@pay
@atomic
def pay(body: Input, db=Depends(session)):
    """Pays."""
    with lock:
        Ledger().book(body)
        commit()

@app.post("/untested")
def untested():
    return "untested"

@app.exception_handler(Exception)
def respond(error):
    return 500

urlpatterns = [path("ship/", once(views.ship)), path("refund/", views.Refund.as_view())]
`,
  "shop/views.py": `from shop import money

def join():  #@join
    return "joined"

def ship():  #@ship
    return f"{money.FEE}"

class Refund(View):
    guards = [Once]

    def post(self):  #@refund
        pass

    def handle_exception(self):
        return 503
`,
  "shop/money.py": `FEE = 3

class Input(BaseModel):
    amount: int

class Ledger:
    def book(self, body):  #@pay
        try:
            insert()
        except Conflict:
            self.undo()

    def undo(self):
        return "undone"

class Payment(models.Model):
    key = models.TextField(unique=True)

    class Meta:
        ordering = ["key"]

@shared_task
def recover():
    return "recovered"
`,
  "shop/signals.py": "@receiver(saved)\ndef count():\n    pass\n",
  "shop/settings.py": 'MIDDLEWARE = ["once.Middleware", "shop.middleware.Keys"]\n',
  "shop/middleware.py": "class Keys:\n    def process_exception(self):\n        return 500\n",
  "shop/__init__.py": "",
  "lib/retry/__init__.py": "TIMES = 1\n",
  "smoke.js": "",
};
const project = { files, routes, unloaded: /smoke|migrations|lib/ };
const app = (old: string, now: string): Edits => ({ "shop/app.py": [old, now] });
const money = (old: string, now: string): Edits => ({ "shop/money.py": [old, now] });
const GIFTS = 'router = APIRouter()\n@router.post("")\ndef give():\n    pass\n';
const migration = (operation: string): Edits => ({
  "shop/migrations/0002.py": `class Migration(Base):\n    dependencies = [("user", "0001")]\n    operations = [${operation}]\n`,
});

test.each<[string, Edits, string]>([
  ["a handler", { "shop/views.py": ["joined", "in"] }, "join"],
  ["only an indentation", app("        commit()", "    commit()"), "pay"],
  ["a docstring and a comment", app('"""Pays."""', "'Pays once.'  # always"), "no start"],
  ["the layout of a call", app("book(body)", "book(\n  body,\n)"), "no start"],
  ["a decorator", app("@atomic\n", ""), "pay"],
  ["a dependency", app("    yield", "    yield\n    close()"), "pay"],
  [
    "a new import and a new definition",
    app("app = ", "import os\nLIMIT = int(5)\ndef helper():\n    pass\napp = "),
    "+",
  ],
  [
    "a new router",
    { ...app("app.add_m", "from .gifts import router\napp.include_router(router)\napp.add_m"), "shop/gifts.py": GIFTS },
    "+",
  ],
  ["a new path", app("= [path", '= [path("gift/", views.join), path'), ""],
  ["the wrapper of a path", app("once(views.ship)", "views.ship"), "ship"],
  ["a route that the test does not send", app('return "untested"', "return 1"), "pay"],
  ["a constant", money("3", "4"), "pay ship"],
  ["the input of a route", money("amount: int", "amount: int\n    tip: int = 0"), "pay +"],
  ["an attribute of a view", { "shop/views.py": ["[Once]", "[]"] }, "join ship refund +"],
  ["the error handler of a view", { "shop/views.py": ["503", "200"] }, "join ship refund +"],
  ["a method for errors", money("undone", "left"), "pay"],
  ["a model", money("unique=True", ""), "pay refund"],
  ["the options of a model", money('["key"]', "[]"), "pay refund"],
  ["a task that never ran", money("recovered", "lost"), "pay +"],
  ["the decorator of a task", money("@shared_task\n", ""), "pay +"],
  ["the error handler", app("500", "200"), "pay +"],
  [
    "the error handler that one refusal ran",
    app("(Exception)\ndef respond(error):\n    return 500", "(Exception)  #@join\ndef respond(error):\n    return 200"),
    "join +",
  ],
  ["the error handler of a middleware", { "shop/middleware.py": ["500", "200"] }, "+"],
  ["a removed middleware", app("app.add_middleware(Once)", ""), "pay +"],
  ["a removed import for its effect", app("signals, ", ""), "pay +"],
  ["a setting", { "shop/settings.py": ['"once.Middleware", ', ""] }, "+"],
  ["a new setting", { "shop/settings.py": ["MIDDLEWARE", "ATOMIC_REQUESTS = False\nMIDDLEWARE"] }, "+"],
  ["a migration", migration('RemoveConstraint(model_name="parcel", name="one")'), "ship"],
  [
    "a migration with an unknown table",
    migration('AddField(model_name="parcel"), RunSQL("create sequence one")'),
    "ship +",
  ],
])("a change of %s selects the routes that depend on it", (_, edits, selected) => {
  expect(selectedAfter(project, edits)).toBe(selected);
});

test("a new field of a class that the start gives to a library gives the first pass, also beside a route that uses it", () => {
  const own = {
    ...files,
    "shop/config.py": "class Config:\n    URL = 1\n",
    "shop/start.py":
      "from .config import Config\napp.config.from_object(Config)\ndef fee():  #@pay\n    return Config.FEE\n",
  };
  const withField = (field: string) =>
    selectedAfter({ ...project, files: own }, { "shop/config.py": ["1", `1\n    ${field} = 2`] });
  expect([withField("ENGINE_OPTIONS"), withField("FEE")]).toEqual(["+", "pay +"]);
});

test("a package of the repository gives the first pass if the service runs an installed copy of it", () => {
  const edits: Edits = { "lib/retry/__init__.py": ["1", "2"] };
  expect(selectedAfter(project, edits)).toBe("");
  expect(selectedAfter({ ...project, coverage: { packages: new Set(["retry"]) } }, edits)).toBe("+");
});
