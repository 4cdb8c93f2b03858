/** Detects a development server. A match only adds a caveat to the report, and changes no result. */
import type { TargetFile } from "../../../model/target/target.ts";

/** The `Server` headers of the servers that come with Flask, Django, Python, and Ruby. */
const SERVER = /\b(Werkzeug|WSGIServer|BaseHTTP|WEBrick)\b/i;
const COMMANDS = [
  /\b(flask)(?: [^&;|]*)? (run)\b/,
  /\b(runserver|nodemon|ts-node-dev|spring-boot:run|bootRun|quarkus:dev)\b/,
  /\b(next|nuxt|nuxi|astro|vite|wrangler|fastapi|npm run|pnpm(?: run)?|yarn(?: run)?|bun(?: run)?) ((?:start:)?dev)\b/,
  /\b(artisan serve|php -S|dotnet watch|tsx watch)\b/,
  /\b(cargo run)\b(?!.* (?:--release|-r|--profile)\b)/,
  / (--reload|--watch)(?= |$)/,
];
const SETTING =
  /^((NODE|RAILS|RACK|MIX|APP)_ENV|(ASPNETCORE|DOTNET)_ENVIRONMENT)=dev(elopment)?$|^(FLASK|DJANGO|APP)_DEBUG=(1|true)$/i;

/** `server` is the `Server` header of a response. */
export function developmentCaveats(
  start: Pick<NonNullable<TargetFile["start"]>, "command" | "env"> | undefined,
  server = "",
): readonly string[] {
  const ofCommand = COMMANDS.flatMap(
    (one) =>
      one
        .exec(start?.command ?? "")
        ?.slice(1)
        .join(" ") ?? [],
  );
  const [sign = SERVER.exec(server)?.[0]] = ofCommand;
  const fix = start === undefined ? "measure its production server" : "put your production command into start.command";
  if (sign !== undefined) return [`The service runs on a development server (${sign}): ${fix}.`];
  const setting = Object.entries(start?.env ?? {})
    .map((pair) => pair.join("="))
    .find((one) => SETTING.test(one));
  return setting === undefined ? [] : [`The service runs in development mode (${setting}): change that in start.env.`];
}
