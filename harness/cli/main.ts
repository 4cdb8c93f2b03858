#!/usr/bin/env node
/** The entry point of the CLI. In the build, it loads the bundle instead: see `dev/bundle.mjs`. */
import "./start.ts";
