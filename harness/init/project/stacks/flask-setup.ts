/**
 * Proposes the configuration and the tables that a Flask application needs before it serves requests. Its tests often
 * set these up in a fixture.
 */

import { dirname } from "node:path";
import { shellWord } from "../../../core/shell-word.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { installedPackages } from "./python-environment.ts";

/** Matches code that reads the name of its configuration from a variable without a default. */
const CONFIG_VARIABLE =
  /(?:getenv\(|environ\.get\(|environ\[)["']((?:FLASK|APP|APPLICATION)_(?:CONFIG\w*|SETTINGS|ENV))["'][)\]](?! or )/;
/** Matches Flask versions before 2.2, which lack the `--app` option. */
const OLD_FLASK = /^flask(-|==)([01]\.|2\.[01]\b)/im;

/** `application` is an import path, such as `shop.app:create_app`. */
export function flaskCommand(
  files: ProjectFiles,
  application: string,
): { command: string; env: Record<string, string> } {
  const isOld = OLD_FLASK.test(installedPackages(files) || files.text("requirements.txt"));
  return {
    command: isOld ? "flask run --with-threads --no-reload" : `flask --app ${application} run`,
    env: { ...(isOld && { FLASK_APP: application }), ...developmentConfigIn(files) },
  };
}

/**
 * Returns a command that creates the Flask-SQLAlchemy tables, using Flask-Migrate if the project has its migrations.
 * Both need an application context. `wsgi` names the application, such as `shop.app:create_app()`.
 */
export function flaskMigration(files: ProjectFiles, wsgi: string): string | undefined {
  if (!files.find(/\bflask_sqlalchemy\b/)) return undefined;
  const script = files.sources.find(({ path, text }) => path.endsWith("/env.py") && text.includes("alembic"));
  if (script && !script.text.includes("current_app")) return undefined;
  const hasVersions = script && files.paths.some((path) => /\/versions\/.+\.py$/.test(path));
  const [module, application = ""] = wsgi.split(":");
  const steps = [
    `from ${module} import ${application.replace("()", "")}`,
    ...(application === "app" ? [] : [`app = ${application}`]),
    "app.app_context().push()",
    'db = app.extensions["sqlalchemy"]; db = getattr(db, "db", db)',
    hasVersions && files.find(/\bflask_migrate\b/)
      ? `import flask_migrate as m; m.Migrate(app, db, ${JSON.stringify(dirname(script.path))}); m.upgrade()`
      : "db.create_all()",
  ];
  return `python3 -c ${shellWord(steps.join("; "))}`;
}

/**
 * Sets the variable that selects the development configuration. Its value is either a key in a dictionary of
 * configurations, or the import path of a class.
 */
function developmentConfigIn(files: ProjectFiles): Record<string, string> {
  const name = files.find(CONFIG_VARIABLE)?.match[1];
  const key = files.find(/["'](development|dev)["']\s*:|\b(development|dev)\s*=\s*Dev/)?.match;
  const config = files.find(/^class (Dev\w*)\(\w*Config/);
  const path = config && `${config.path.replace(/(\/__init__)?\.py$/, "").replaceAll("/", ".")}.${config.match[1]}`;
  const value = key?.[1] ?? key?.[2] ?? (name?.endsWith("_ENV") ? "development" : path);
  return name && value && !process.env[name] ? { [name]: value } : {};
}
