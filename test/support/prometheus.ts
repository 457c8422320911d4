import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { AppProcess } from './app-process.ts';

/** Runs Prometheus until the end of the test. Resolves to the URL of its API. */
export async function startPrometheus(folder: string, config: object): Promise<string> {
  const file = join(folder, 'prometheus.yml');
  writeFileSync(file, JSON.stringify(config));
  const prometheus = new AppProcess(
    [
      `--config.file=${file}`,
      `--storage.tsdb.path=${file}.data`,
      '--web.listen-address=127.0.0.1:0',
    ],
    { command: 'prometheus' },
  );
  onTestFinished(() => prometheus.kill());
  const [, address] = await prometheus.line(/address=(127\.0\.0\.1:[1-9]\d*)/);
  return `http://${address}/api/v1`;
}
