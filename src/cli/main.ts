#!/usr/bin/env node
/** Starts the program. Services name this file, so its path is the same in every package. */
import { existsSync } from 'node:fs';

// A checkout has the compiled files, a package only their bundle.
const isCheckout = existsSync(new URL('../entries/program.js', import.meta.url));
await import(isCheckout ? '../entries/program.js' : '../bundle/entries/program.js');
