/**
 * Preloaded into an agent. SIGUSR2 blocks its event loop until a byte arrives on standard input. A
 * busy loop would take a core from the other agents.
 */
import { readSync } from 'node:fs';

process.on('SIGUSR2', () => readSync(0, Buffer.alloc(1)));
