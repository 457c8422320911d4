// The classic experiment: rounds until every node knows every node.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command } from './command-output.mjs';

export const CLASSIC = 'sim converge --classic';

export function convergePicture() {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  try {
    command(CLASSIC, '--chart', join(folder, 'chart.svg'));
    return `${readFileSync(join(folder, 'chart.svg'), 'utf8')}\n`;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
