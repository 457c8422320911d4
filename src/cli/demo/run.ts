import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { drawToken } from '../../live/user-credentials.ts';
import { ExitCode } from '../exit-codes.ts';
import { Screen } from '../text/screen.ts';
import type { Language } from '../text/language.ts';
import { padStart } from '../text/width.ts';
import { StartError } from './agent-process.ts';
import { DemoControls } from './demo-controls.ts';
import { DemoScript } from './demo-script.ts';
import { openDemoServer } from './demo-server.ts';
import { StepError } from './step-waiter.ts';
import { renderDemo } from './view.ts';
import { chinese } from './chinese.ts';
import { english, type DemoTexts } from './english.ts';

export interface DemoOptions {
  readonly nodes: number;
  /** Fraction of packets to drop. */
  readonly loss: number;
  /** Port of the dashboard. */
  readonly port?: number | undefined;
  readonly once: boolean;
  readonly json: boolean;
  readonly language: Language;
  /** Returns the text that follows the story. */
  readonly epilogue?: ((language: Language) => Promise<string>) | undefined;
}

/** Runs the demo, with `once` to the end of the script, otherwise until Ctrl-C. */
export async function runDemo(options: DemoOptions): Promise<void> {
  const texts = TEXTS[options.language];
  const { stdout } = process;
  const onScreen = !options.once && stdout.isTTY && process.env['TERM'] !== 'dumb';
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-demo-'));
  const script = new DemoScript({
    nodes: options.nodes,
    loss: options.loss,
    folder,
    texts,
    isFast: options.once,
    onMessage: (atMs, text) => {
      if (!onScreen && !options.json)
        stdout.write(`${padStart(texts.duration(atMs), 8)}  ${text}\n`);
      screen?.draw();
    },
  });
  const draw = (rows: number, columns: number) => renderDemo(script, texts, rows, columns);
  const screen = onScreen ? new Screen(stdout, process.env, draw) : undefined;
  /** Printed last. The full screen has no room for it while the demo runs. */
  let epilogue = '';
  // Restores the screen and removes processes and files, also after an error.
  process.once('exit', () => {
    screen?.close();
    script.cluster.killAll();
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, () => {
      screen?.close();
      if (!options.once) stdout.write(summary(script, texts) + (onScreen ? epilogue : ''));
      process.exit(options.once ? ExitCode.Failed : ExitCode.Ok);
    });
  }
  const measuring = setInterval(() => void script.cluster.measureTraffic(), MEASURE_MS);
  const drawing = setInterval(() => screen?.draw(), FRAME_MS);
  try {
    screen?.open();
    if (!options.once) {
      const [controls, token] = [new DemoControls(script, texts.event), drawToken()];
      const { url } = await openDemoServer(controls, token, options.port);
      script.url = `${url}/#token=${token}`;
      if (!onScreen) stdout.write(`${texts.dashboard(script.url)}\n`);
    }
    await script.play();
    if (!options.json) epilogue = (await options.epilogue?.(options.language)) ?? '';
    if (!options.once) {
      const { cluster, url = '' } = script;
      if (!onScreen)
        stdout.write(
          `${epilogue}\n${texts.running(cluster.running.length)}\n${texts.dashboard(url)}\n`,
        );
      await new Promise(() => {}); // Until a signal.
    }
  } catch (error) {
    if (!(error instanceof StepError || error instanceof StartError)) throw error;
    screen?.close();
    process.stderr.write(`hearsay: ${error.message}\n`);
    process.exitCode = ExitCode.Failed;
  } finally {
    clearInterval(measuring);
    clearInterval(drawing);
    screen?.close();
    script.cluster.killAll();
  }
  stdout.write(
    options.json ? `${JSON.stringify(script.result)}\n` : summary(script, texts) + epilogue,
  );
}

const MEASURE_MS = 1000;
const FRAME_MS = 100;

function summary({ result, cluster }: DemoScript, { summary, duration }: DemoTexts): string {
  const { nodes, loss, convergedMs, suspectedMs, detectedMs, rejoinedMs } = result;
  const { halvesMs, healedMs, falseSuspicions } = result;
  const lines: string[] = [];
  const addLine = (ms: number | null, text: (after: string) => string): void => {
    if (ms !== null) lines.push(text(duration(ms)));
  };
  addLine(convergedMs, (after) => summary.converged(nodes, after));
  addLine(result.spreadMs, summary.spread);
  if (result.cacheLoads !== null) lines.push(summary.loaded(result.cacheLoads));
  addLine(result.unlistedMs, summary.unlisted);
  addLine(suspectedMs, summary.suspected);
  addLine(detectedMs, summary.detected);
  addLine(result.lockPassedMs, summary.lockPassed);
  addLine(rejoinedMs, summary.rejoined);
  addLine(halvesMs, summary.halves);
  addLine(healedMs, summary.healed);
  if (loss > 0) lines.push(summary.loss(Math.round(loss * 100)));
  lines.push(summary.falseSuspicions(falseSuspicions));
  const costs = cluster.nodes.flatMap(({ sent }) => sent ?? []);
  const mean = costs.reduce((sum, cost) => sum + cost, 0) / costs.length;
  if (costs.length > 0) lines.push(summary.cost(Math.round(mean)));
  return `\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

export const TEXTS: Readonly<Record<Language, DemoTexts>> = { en: english, zh: chinese };
