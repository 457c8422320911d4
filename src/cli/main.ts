#!/usr/bin/env node
/** Starts the program. Services name this file, so its path is the same in every package. */
await import(new URL('../bundle/entries/program.js', import.meta.url).href);
