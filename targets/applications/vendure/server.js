import vendure from "@vendure/core";
import { config } from "./config.js";

await vendure.bootstrap(config);
