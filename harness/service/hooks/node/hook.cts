/**
 * Preloaded into a Node.js service. While switched on, it records each statement and HTTP call, unchanged, with the
 * project lines that sent it. While off, it costs one file check for each.
 */
const channels: typeof import("node:diagnostics_channel") = require("node:diagnostics_channel");
const modules: typeof import("node:module") = require("node:module");
const { startClock }: import("./clock.cts").Exports = require("./clock.cjs");
const { reportCoverage }: import("./coverage.cts").Exports = require("./coverage.cjs");
const { DRIVERS }: import("./drivers.cts").Exports = require("./drivers.cjs");
const { watchNewCalls }: import("./new-calls.cts").Exports = require("./new-calls.cjs");
const { isOn, note, notePort, sayLoaded }: import("./notes.cts").Exports = require("./notes.cjs");
const { watchPromises }: import("./origins.cts").Exports = require("./origins.cjs");
const { after, safely, textOf }: import("./patch.cts").Exports = require("./patch.cjs");
const { patchClassOf }: import("./postgres-js.cts").Exports = require("./postgres-js.cjs");
const { followTicks }: import("./prisma.cts").Exports = require("./prisma.cjs");
const { keepSourceMaps, settings }: import("./project-lines.cts").Exports = require("./project-lines.cjs");
const routers: import("./routers.cts").Exports = require("./routers.cjs");
const schedulers: import("./schedulers.cts").Exports = require("./schedulers.cjs");
const sqlite: import("./sqlite.cts").Exports = require("./sqlite.cjs");
const { keepTimers }: import("./timers.cts").Exports = require("./timers.cjs");

type Fields = import("./patch.cts").Fields;

const PATCHES = [
  ...DRIVERS,
  ...sqlite.DRIVERS,
  ...(settings.timers ? schedulers.DRIVERS : []),
  ...(settings.routes ? routers.DRIVERS : []),
];

keepSourceMaps();
after(modules.prototype, "load", ([file], _, { exports }) => {
  for (const [pattern, patch] of PATCHES) if (pattern.test(String(file))) patch(exports as never);
});
sqlite.patchBuiltIn();
watchPromises((promise, origin) => {
  followTicks(origin);
  patchClassOf(promise);
});
for (const client of [require("node:http"), require("node:https")])
  for (const method of ["request", "get"]) after(client, method, (_, request) => noteCall(request));
safely(() => settings.timers && settings.hasClock && startClock());
safely(() => settings.timers && keepTimers());
safely(() => settings.timers && schedulers.watchDaemon());
safely(() => settings.routes && routers.start());
safely(() => settings.coverage && reportCoverage(settings.coverage));
modules.syncBuiltinESMExports();
const listeners: Record<string, (message: unknown) => void> = {
  "undici:request:create": (message) => noteCall((message as { request: unknown }).request),
  "undici:client:sendHeaders": (message) => {
    const { socket, request, headers } = message as Fields;
    notePort(socket, request, headers);
  },
  "http.client.response.finish": (message) => {
    const { request, response } = message as { request: Fields; response: Fields };
    notePort(response["socket"], request, request["_header"]);
  },
  // Check the switch when a request starts, so that its promises are tracked before its first statement.
  "http.server.request.start": () => {
    isOn();
    safely(routers.noteRequest);
  },
  "fastify.initialization": (message) => safely(() => settings.routes && routers.noteFastify(message)),
};
// Export the channels, because an unreferenced channel can lose its subscribers.
module.exports = Object.entries(listeners).map(([name, listener]) => {
  const channel = channels.channel(name);
  channel.subscribe(listener);
  return channel;
});
sayLoaded();
safely(() => settings.newCalls && watchNewCalls(settings.newCalls));

function noteCall(request: unknown): void {
  note("call", () => `${textOf(request, "method")} ${textOf(request, "path")}`);
}
