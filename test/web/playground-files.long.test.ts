import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PATIENT, TestBrowser } from './browser.ts';
import { Program } from '../support/program.ts';
import { hashInNode, playgroundOpener, traceHash } from './playground-page.ts';

const program = new Program();
const browser = new TestBrowser();
const open = playgroundOpener(browser);

test('a link and its scenario file give the trace hash of Node.js', async (context) => {
  const link =
    '#v1&preset=consul&nodes=60&loss=0.1&seed=7&do=crash:3@300,partition:0-29@400,heal@900';
  const page = await open(context, link);
  const hash = await traceHash(page);
  expect(hash).toBe(hashInNode(link));

  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Scenario file' }).click();
  const file = join(program.folder, 'scenario.json');
  await (await download).saveAs(file);
  expect(readFileSync(file, 'utf8')).toContain('"n0..n29"');
  expect(program.run(['sim', 'run', file, '--runs', '1']).out).toContain(`trace ${hash}`);
});

test('the page opens with lessons, whose command prints their answer', async (context) => {
  const page = await open(context, '');
  await page.getByRole('link', { name: 'How is a failure detected?' }).click();
  await page.getByRole('link', { name: 'SWIM' }).click();
  await page.getByRole('link', { name: 'crash', exact: true }).click();
  await page.locator('.knob [aria-current=true]', { hasText: 'crash' }).waitFor();
  await page.getByRole('button', { name: 'Start' }).click();
  await page.locator('.story p:not(.quiet)').waitFor();
  await expect.poll(async () => page.locator('.time').inputValue(), PATIENT).toBe('8000');
  await page.locator('.moments button').last().click();
  expect(await page.locator('.finding').count()).toBe(0);
  await page.getByRole('button', { name: 'Show the answer' }).click();
  const command = page.locator('.finding code', { hasText: 'crash' });
  const { out } = program.run((await command.innerText()).split(' ').slice(2));
  await expect
    .poll(async () => page.locator('.finding > [role=status]').textContent(), PATIENT)
    .toBe(out.trim());
});

test('the keyboard plays, steps and selects', async (context) => {
  const page = await open(context, '#v1&nodes=30');
  await page.getByRole('button', { name: 'Pause' }).press('Enter');
  const time = page.getByRole('status').filter({ hasText: / s$/ });
  // A step ends early if the next round hasn't been computed yet.
  const step = async () => {
    await page.getByRole('button', { name: 'Forward one round' }).press('Enter');
    return time.textContent();
  };
  await expect.poll(step, { ...PATIENT, interval: 500 }).toMatch(/[02468]0 s$/);
  await page.getByRole('application').press('ArrowRight');
  await page.getByText(/^n0: /).first().waitFor();
  await page.getByRole('application').press('ArrowRight');
  await expect
    .poll(async () => page.getByLabel('Node', { exact: true }).inputValue(), PATIENT)
    .not.toBe('0');
});
