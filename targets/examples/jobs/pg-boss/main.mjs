import { start } from "./service.mjs";

await start(process.argv[2]);
