import { expect, test } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { accessibilityProblems, TestBrowser } from '../web/browser.ts';
import { root } from '../support/ensure-built.ts';

const browser = new TestBrowser();

test('chat.mjs: two pages chat after a SIGKILL of the first server', async (context) => {
  const app = new AppProcess(['examples/chat.mjs'], { cwd: root });
  context.onTestFinished(() => app.kill());
  const b = await browser.open(context, (await app.line(/^b: (\S+)/))[1]!);
  const c = await browser.open(context, (await app.line(/^c: (\S+)/))[1]!);
  await b.getByText('servers: 3 · online: 2').waitFor();
  process.kill(Number((await app.line(/^a: .*process (\d+)/))[1]), 'SIGKILL');
  await b.getByLabel('Message').fill('<b>hello</b>');
  await b.getByRole('button').click();
  await c.getByText('on b: <b>hello</b>').waitFor();
  await c.getByText('servers: 2 · online: 2').waitFor();
  expect(await accessibilityProblems(c)).toEqual([]);
});
