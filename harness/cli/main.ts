#!/usr/bin/env node
/** The command. The build makes it start the bundle instead: see `dev/bundle.mjs`. */
import "./start.ts";
