/** The entry point of the thread that judges a load. In the build, it loads the bundle instead: see `dev/bundle.mjs`. */
import "./judge-loop.ts";
