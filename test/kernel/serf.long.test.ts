/** `joinSerf` beside real agents on other hosts. */
import { test, type TestContext } from 'vitest';
import type { JoinSerfOptions } from '../../src/entries/hearsay.ts';
import { AppProcess } from '../support/app-process.ts';
import { skipWithout } from '../support/required-tool.ts';
import { eventually, ipOf, KernelLab, PORT } from './kernel-lab.ts';
import type { Namespace } from './namespace.ts';

function start(context: TestContext, host: Namespace, ...command: string[]): AppProcess {
  const program = new AppProcess(host.enter(...command), { command: 'nsenter' });
  context.onTestFinished(async () => program.kill());
  return program;
}

/** Starts an agent with its defaults, which listens on all interfaces. */
async function startAgent(context: TestContext, host: Namespace, name: string, seed?: number) {
  skipWithout(context, 'serf');
  const join = seed === undefined ? [] : [`-join=${ipOf(seed)}`];
  const agent = start(context, host, 'serf', 'agent', `-node=${name}`, ...join);
  await agent.line(/Log data will now stream/);
  return agent;
}

/** Starts the member `js`, which answers the query `ping`. Resolves with address or error. */
async function join(context: TestContext, host: Namespace, more: Partial<JoinSerfOptions> = {}) {
  const options = { name: 'js', seeds: ipOf(1), bind: `0.0.0.0:${PORT}`, joinTimeoutMs: 60_000 };
  const entry = new URL('../../dist/bundle/entries/hearsay.js', import.meta.url).href;
  const script = `const { joinSerf } = await import('${entry}');
    const node = await joinSerf(${JSON.stringify({ ...options, ...more })}).catch((e) => e);
    node.answer?.('ping', () => 'pong');
    console.log('result', node.address ?? node.code);`;
  const member = start(context, host, process.execPath, '--input-type=module', '--eval', script);
  await member.line(/^result /);
  return member.lines.at(-1)!.slice('result '.length);
}

test.concurrent('a default agent sees no false rival, and beats a true one', async (context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, 3);
  const agent = await startAgent(context, lab.host(1), 'a');
  await join(context, lab.host(2));
  await lab.host(1).sh(`serf join ${ipOf(2)}`); // Exchanges the member lists.
  await lab.host(1).sh('serf query -timeout=1s ping');
  expect(agent.lines.join('\n')).not.toMatch(/conflict/i);

  // The member has the only vote.
  await startAgent(context, lab.host(3), 'a', 1);
  await agent.line(/in name conflict resolution/);
  expect(agent.lines.join('\n')).toContain('majority in name conflict resolution [1 / 1]');
});

test.concurrent('a member uses an address that the agents reach', async (context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, 3);
  await lab.host(2).sh(`ip -4 address flush dev eth0
    ip address add 10.0.200.2/24 dev eth0
    ip address add ${ipOf(2)}/24 dev eth0
    ip route replace default via 10.0.2.1`);
  await lab.host(3).sh('ip address add 10.0.3.7/24 dev eth0');
  await lab.router.filter([`ip saddr ${ipOf(3)} drop`]);
  await startAgent(context, lab.host(1), 'a');
  expect(await join(context, lab.host(2), { bind: '127.0.0.1:0' })).toBe('ADDRESS_UNAVAILABLE');
  expect(await join(context, lab.host(2))).toBe(`${ipOf(2)}:${PORT}`);
  const bind = `10.0.3.7:${PORT}`;
  expect(await join(context, lab.host(3), { name: 'bound', bind })).toBe(bind);
});

test.concurrent('answers pass through relays, of both kinds of members', async (context) => {
  const lab = await KernelLab.open(context, 3);
  await startAgent(context, lab.host(1), 'a');
  await join(context, lab.host(2));
  await startAgent(context, lab.host(3), 'b', 1);
  for (const [host, line] of [
    [2, "Response from 'js': pong"],
    [3, "Ack from 'b'"],
  ] as const) {
    await lab.router.filter([`ip saddr ${ipOf(host)} ip daddr ${ipOf(1)} meta l4proto udp drop`]);
    await eventually(async () => {
      const output = await lab.host(1).sh('serf query -timeout=1s -relay-factor=2 ping');
      context.expect(output).toContain(line);
    });
  }
});
