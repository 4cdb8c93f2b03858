export { ownCommand } from "../api/own-command.ts";
